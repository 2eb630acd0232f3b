# Emails a report of last week's KPIs every Monday, with HTML and CSV attachments.
# Set the image, the Prometheus URL, the SMTP server and the email addresses below.
# Then create the CronJob, and run it once as a test.
#
#   kubectl apply -f report.yaml
#   kubectl create job --from=cronjob/bot-exporter-report report-test
apiVersion: batch/v1
kind: CronJob
metadata:
  name: bot-exporter-report
  labels: {app.kubernetes.io/name: bot-exporter-report}
spec:
  # At this time, the week has ended in every time zone.
  schedule: "0 12 * * 1"
  timeZone: Etc/UTC
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 3
      template:
        metadata:
          labels: {app.kubernetes.io/name: bot-exporter-report}
        spec:
          restartPolicy: Never
          automountServiceAccountToken: false
          enableServiceLinks: false
          securityContext:
            runAsNonRoot: true
            runAsUser: 65532
            runAsGroup: 65532
            fsGroup: 65532
            seccompProfile: {type: RuntimeDefault}
          initContainers:
            - name: page
              image: &image ghcr.io/bot-exporter/bot-exporter:0.14.0-dev
              args: [report, --prometheus.url=http://prometheus:9090, --format=html, --output=/report/week.html]
              volumeMounts: &mounts [{name: report, mountPath: /report}]
              securityContext: &security {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
              resources: &resources {requests: {cpu: 50m, memory: 64Mi}, limits: {memory: 256Mi}}
            - name: table
              image: *image
              args: [report, --prometheus.url=http://prometheus:9090, --format=csv, "--by=day,bot,channel", --output=/report/week.csv]
              volumeMounts: *mounts
              securityContext: *security
              resources: *resources
          containers:
            - name: mail
              image: docker.io/curlimages/curl:8.10.1
              # Spam filters and mail servers may reject an email without Date and Message-ID headers, and curl does not add them.
              command: [sh, -c, 'exec curl "$@" -H "Date: $(date -R)" -H "Message-ID: <$(hostname)@example.org>"', curl]
              args:
                - --fail
                - --url
                - smtp://mail:25
                - --mail-from
                - bots@example.org
                - --mail-rcpt
                - team@example.org
                - -H
                - "From: bots@example.org"
                - -H
                - "To: team@example.org"
                - -H
                - "Subject: Bot KPIs: last week"
                - -F
                - "=Last week's numbers are attached.;type=text/plain"
                - -F
                - "=@/report/week.html;type=text/html;encoder=base64"
                - -F
                - "=@/report/week.csv;type=text/csv;encoder=base64"
              volumeMounts: *mounts
              securityContext: *security
              resources: *resources
          volumes:
            - {name: report, emptyDir: {}}
