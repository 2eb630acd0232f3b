# An AnalysisTemplate for Argo Rollouts that compares a canary of your bot with the stable release.
#
# 1. Make the bot report its pod template hash as its version. A bot that sends events must use the hash as the "source" of its
#    events. For a bot that sends traces, add these variables to its container:
#
#      env:
#        - name: POD_TEMPLATE_HASH
#          valueFrom: {fieldRef: {fieldPath: "metadata.labels['rollouts-pod-template-hash']"}}
#        - name: OTEL_RESOURCE_ATTRIBUTES
#          value: bot.version=$(POD_TEMPLATE_HASH)
#
#    Deploy this change before step 4, because the stable release must report its hash too.
#
# 2. If possible, route all requests of a chat to the same release. Canary weights apply to each request or connection, so enable
#    session affinity in your ingress controller or service mesh, or route by a hash of the chat ID.
#
# 3. Set the image and the NATS URL below. If your NATS server needs credentials, add the flags for the "exporter" user. Then run:
#
#      kubectl apply -f verdict.yaml
#
# 4. Add an analysis step to the Rollout. Do not use a background analysis, because the rollout would not wait for its result.
#
#      strategy:
#        canary:
#          steps:
#            - setWeight: 20
#            - analysis:
#                templates: [{templateName: verdict}]
#                args:
#                  - {name: old, valueFrom: {podTemplateHashValue: Stable}}
#                  - {name: new, valueFrom: {podTemplateHashValue: Latest}}
#
# Any exit code other than 0 aborts the rollout, and so does a pod that is killed or evicted. To see why a check failed, read the
# log of the Job's pod.
apiVersion: argoproj.io/v1alpha1
kind: AnalysisTemplate
metadata: {name: verdict}
spec:
  args: [{name: old}, {name: new}]
  metrics:
    - name: verdict
      initialDelay: 15m # No chat has finished during the first 10 minutes.
      provider:
        job:
          spec:
            backoffLimit: 0 # Otherwise, Kubernetes repeats a failed check until it passes by chance.
            activeDeadlineSeconds: 16200 # Fails the Job if its pod never starts.
            template:
              spec:
                restartPolicy: Never
                securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
                containers:
                  - name: verdict
                    image: IMAGE
                    args:
                      - verdict
                      - --nats.url=nats://nats:4222
                      - --old={{args.old}}
                      - --new={{args.new}}
                      # The Job must wait for enough chats itself, because the first failed measurement aborts the rollout.
                      - --too-few=wait
                      - --wait-timeout=4h
                    # Memory use grows with the number of chats, so raise the limit if the pod is OOM-killed.
                    resources: {requests: {cpu: 100m, memory: 512Mi}, limits: {memory: 1Gi}}
                    securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
