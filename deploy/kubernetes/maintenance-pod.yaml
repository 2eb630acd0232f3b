# A temporary pod for working on the data volume of a stopped exporter. It is not part of any kustomization. To start it with
# your image and volume claim, follow "Access the data directory" in README.md.
#
# Add any imagePullSecrets, nodeSelector or tolerations that the exporter needs. On OpenShift, remove runAsUser, runAsGroup and
# fsGroup.
apiVersion: v1
kind: Pod
metadata:
  name: bot-exporter-maintenance
  annotations: {kubectl.kubernetes.io/default-container: bot-exporter}
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  enableServiceLinks: false
  terminationGracePeriodSeconds: 1   # sleep ignores SIGTERM when it is the first process of a container.
  securityContext:
    runAsNonRoot: true
    runAsUser: 65532
    runAsGroup: 65532
    fsGroup: 65532
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile: {type: RuntimeDefault}
  containers:
    # Runs bot-exporter commands. The image has no sleep command, so "check" keeps the container running by waiting for input
    # that never arrives. It does not touch the volume.
    - name: bot-exporter
      image: ghcr.io/bot-exporter/bot-exporter
      imagePullPolicy: IfNotPresent
      args: [check, "-"]
      stdin: true
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities: {drop: [ALL]}
      volumeMounts:
        - {name: data, mountPath: /data}
        - {name: key, mountPath: /key, readOnly: true}
    # Moves and deletes files, because the exporter's image has no shell.
    - name: shell
      image: busybox:1.37
      command: [sleep, "86400"]
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities: {drop: [ALL]}
      volumeMounts:
        - {name: data, mountPath: /data}
  volumes:
    - name: data
      persistentVolumeClaim: {claimName: data-bot-exporter-0}
    # The pseudonymization key, if you keep it in a Secret (the Helm value users.existingSecret).
    - name: key
      secret: {secretName: bot-exporter-users, optional: true, defaultMode: 0440}
