# GrafanaDashboard of the Grafana operator (v5), by hand: the fields that the chart uses, and the operator's rules for them.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: grafanadashboards.grafana.integreatly.org}
spec:
  group: grafana.integreatly.org
  names: {kind: GrafanaDashboard, listKind: GrafanaDashboardList, plural: grafanadashboards, singular: grafanadashboard}
  scope: Namespaced
  versions:
    - name: v1beta1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          required: [spec]
          properties:
            apiVersion: {type: string}
            kind: {type: string}
            metadata: {type: object}
            spec:
              type: object
              required: [instanceSelector]
              properties:
                allowCrossNamespaceImport: {type: boolean}
                folder: {type: string}
                instanceSelector:
                  type: object
                  x-kubernetes-map-type: atomic
                  x-kubernetes-validations: [{rule: self == oldSelf, message: spec.instanceSelector is immutable}]
                  properties:
                    matchLabels: {type: object, additionalProperties: {type: string}}
                json: {type: string}
                resyncPeriod: {type: string, format: duration, default: 10m0s}
