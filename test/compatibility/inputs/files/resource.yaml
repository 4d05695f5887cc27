apiVersion: core.openfeature.dev/v1beta1
kind: FeatureFlag
metadata: { name: shop }
spec:
  flagSpec:
    flags:
      in-cluster: { state: ENABLED, variants: { "on": true, "off": false }, defaultVariant: "on" }
