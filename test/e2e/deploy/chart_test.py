"""Tests the Helm chart with `helm lint` and the schemas of Kubernetes, and compares it with kubernetes.yaml."""

import unittest
from pathlib import Path

import helm_python as helm
import kubernetes_validate
import yaml

deploy = Path(__file__).parents[3] / "scripts/deploy"
chart_folder = deploy / "helm/flags-mesh"
# Kubernetes 1.25 lacks a field of the PodDisruptionBudget, which the chart omits there.
versions = ("1.26", "1.37")

everything = {
    "replicas": 5,
    "image": {"repository": "registry.example/flags-mesh", "tag": "v1", "pullSecrets": [{"name": "registry"}]},
    "keysSecret": "elsewhere",
    "settings": {"FLAGS_RATE_LIMIT": 0, "FLAGS_WORKERS": 2},
    "storage": {"className": "fast"},
    "networkPolicy": {"clients": [{"podSelector": {"matchLabels": {"app": "shop"}}}]},
    "serviceMonitor": {"enabled": True, "labels": {"release": "prometheus"}},
    "prometheusRule": {"enabled": True, "labels": {"release": "prometheus"}},
    "podAnnotations": {"team": "payments"},
    "nodeSelector": {"disk": "ssd"},
    "tolerations": [{"key": "flags", "operator": "Exists"}],
}


def rendered(values: dict) -> dict[tuple[str, str], dict]:
    """Returns the output of `helm template flags` by kind and name."""
    with helm.Chart.load(str(chart_folder)) as chart:
        texts = chart.render(values, name="flags", namespace="default")
    manifests = [text for path, text in texts.items() if path.endswith(".yaml")]
    return by_name("\n---\n".join(manifests))


def by_name(text: str) -> dict[tuple[str, str], dict]:
    return {(item["kind"], item["metadata"]["name"]): item for item in yaml.safe_load_all(text) if item}


class ChartTest(unittest.TestCase):
    def test_lint_has_nothing_to_warn_of(self):
        findings = helm.lint(str(chart_folder))
        self.assertEqual(findings["errors"], [])
        information = 1
        self.assertEqual([found for found in findings["messages"] if found["severity"] > information], [])

    def test_kubernetes_knows_every_field(self):
        for values in (
            {},
            everything,
            {"networkPolicy": {"enabled": False}},
            {"replicas": 0, "tlsSecret": "certificate", "authorityConfigMap": "kube-root-ca.crt"},
        ):
            for (kind, name), item in rendered(values).items():
                # The schemas do not include the Prometheus operator.
                if item["apiVersion"].startswith("monitoring.coreos.com/"):
                    continue
                for version in versions:
                    with self.subTest(kind=kind, name=name, version=version):
                        kubernetes_validate.validate(item, version, strict=True)

    def test_prometheus_headers_come_from_a_secret(self):
        pod = rendered({"prometheusSecret": "mimir"})["StatefulSet", "flags"]["spec"]["template"]["spec"]
        [container] = pod["containers"]
        self.assertIn({"name": "FLAGS_PROMETHEUS_HEADERS_FILE", "value": "/prometheus/headers"}, container["env"])
        self.assertIn({"name": "prometheus", "mountPath": "/prometheus", "readOnly": True}, container["volumeMounts"])
        self.assertIn({"name": "prometheus", "secret": {"secretName": "mimir", "defaultMode": 0o440}}, pod["volumes"])

    def test_pods_keep_the_restricted_standard(self):
        """https://kubernetes.io/docs/concepts/security/pod-security-standards/#restricted"""
        pod = rendered({})["StatefulSet", "flags"]["spec"]["template"]["spec"]
        self.assertTrue(pod["securityContext"]["runAsNonRoot"])
        self.assertEqual(pod["securityContext"]["seccompProfile"], {"type": "RuntimeDefault"})
        self.assertFalse({"hostNetwork", "hostPID", "hostIPC"} & pod.keys())
        self.assertLessEqual({kind for volume in pod["volumes"] for kind in volume} - {"name"}, {"secret", "emptyDir"})
        for container in pod["containers"]:
            context = container["securityContext"]
            self.assertEqual(context["capabilities"], {"drop": ["ALL"]})
            self.assertFalse(context["allowPrivilegeEscalation"])
            self.assertTrue(context["readOnlyRootFilesystem"])

    def test_pods_that_are_not_ready_do_not_block_a_drain(self):
        budget = rendered({})["PodDisruptionBudget", "flags"]["spec"]
        self.assertEqual(budget["unhealthyPodEvictionPolicy"], "AlwaysAllow")

    def test_settings_replace_those_of_the_chart(self):
        container = rendered(everything)["StatefulSet", "flags"]["spec"]["template"]["spec"]["containers"][0]
        variables = [(entry["name"], entry.get("value")) for entry in container["env"]]
        self.assertEqual(len(dict(variables)), len(variables))
        self.assertIn(("FLAGS_WORKERS", "2"), variables)
        self.assertIn(("FLAGS_RATE_LIMIT", "0"), variables)

    def test_settings_keep_their_value(self):
        # Helm reads the numbers of a file as floating-point numbers.
        settings = {"FLAGS_LOG_ENTRIES_MAX": 1e6, "FLAGS_RATE_LIMIT": 0.5, "FLAGS_NAME": "1e6", "FLAGS_INSECURE": True}
        container = rendered({"settings": settings})["StatefulSet", "flags"]["spec"]["template"]["spec"]["containers"][
            0
        ]
        values = {entry["name"]: entry.get("value") for entry in container["env"]}
        expected = {
            "FLAGS_LOG_ENTRIES_MAX": "1000000",
            "FLAGS_RATE_LIMIT": "0.5",
            "FLAGS_NAME": "1e6",
            "FLAGS_INSECURE": "true",
        }
        self.assertEqual({name: values[name] for name in settings}, expected)

    def test_settings_without_a_value_replace_those_of_the_chart(self):
        settings = {"FLAGS_DRAIN_MS": 0, "FLAGS_SEEDS": ""}
        container = rendered({"settings": settings})["StatefulSet", "flags"]["spec"]["template"]["spec"]["containers"][
            0
        ]
        values = {entry["name"]: entry.get("value") for entry in container["env"]}
        self.assertEqual((values["FLAGS_DRAIN_MS"], values["FLAGS_SEEDS"]), ("0", ""))

    def test_pods_have_the_time_that_their_settings_need_to_stop(self):
        def seconds(values):
            return rendered(values)["StatefulSet", "flags"]["spec"]["template"]["spec"]["terminationGracePeriodSeconds"]

        self.assertEqual(seconds({"drainSeconds": 7, "handOverSeconds": 13}), 30)
        self.assertEqual(seconds({"settings": {"FLAGS_DRAIN_MS": 60_000, "FLAGS_HAND_OVER_MS": "1500"}}), 72)

    def test_nodes_trust_the_listed_proxies(self):
        def setting(values):
            container = rendered(values)["StatefulSet", "flags"]["spec"]["template"]["spec"]["containers"][0]
            return {entry["name"]: entry.get("value") for entry in container["env"]}.get("FLAGS_TRUST_PROXY")

        self.assertIsNone(setting({}))
        self.assertEqual(setting({"trustProxy": ["10.42.0.0/16", "fd00::1"]}), "10.42.0.0/16,fd00::1")

    def test_ports_and_certificates_apply_everywhere(self):
        ports = {"FLAGS_PORT": 9090, "FLAGS_MESH_PORT": 9091, "FLAGS_FLAGD_PORT": 8015}
        manifests = rendered({"settings": ports, "tlsSecret": "certificate"})
        container = manifests["StatefulSet", "flags"]["spec"]["template"]["spec"]["containers"][0]
        self.assertEqual([port["containerPort"] for port in container["ports"]], list(ports.values()))
        seeds = {entry["name"]: entry.get("value") for entry in container["env"]}["FLAGS_SEEDS"]
        self.assertEqual(seeds, "flags-peers:9091")
        for probe in ("startupProbe", "readinessProbe", "livenessProbe"):
            self.assertEqual(
                (container[probe]["httpGet"]["port"], container[probe]["httpGet"]["scheme"]), ("http", "HTTPS")
            )
        service = manifests["Service", "flags"]["spec"]["ports"]
        self.assertEqual([(port["port"], port["targetPort"]) for port in service], [(8080, "http"), (8015, "flagd")])
        admitted = manifests["NetworkPolicy", "flags"]["spec"]["ingress"][-1]["ports"]
        self.assertEqual([port["port"] for port in admitted], ["http", "flagd"])

    def test_nodes_trust_the_authority_of_the_cluster(self):
        pod = rendered({"authorityConfigMap": "kube-root-ca.crt"})["StatefulSet", "flags"]["spec"]["template"]["spec"]
        container = pod["containers"][0]
        file = {entry["name"]: entry.get("value") for entry in container["env"]}["NODE_EXTRA_CA_CERTS"]
        mounts = {mount["name"]: mount["mountPath"] for mount in container["volumeMounts"]}
        volume = next(volume for volume in pod["volumes"] if "configMap" in volume)
        self.assertEqual((volume["configMap"]["name"], file), ("kube-root-ca.crt", f"{mounts[volume['name']]}/ca.crt"))

    def test_annotations_and_labels_are_texts(self):
        template = rendered({"podAnnotations": {"a": 1}, "nodeSelector": {"b": True}})["StatefulSet", "flags"]["spec"][
            "template"
        ]
        self.assertEqual(
            (template["metadata"]["annotations"], template["spec"]["nodeSelector"]), ({"a": "1"}, {"b": "true"})
        )

    def test_alerts_are_those_of_the_file(self):
        rule = rendered(everything)["PrometheusRule", "flags"]
        self.assertEqual(rule["spec"], yaml.safe_load((chart_folder / "prometheus-rules.yaml").read_text()))

    def test_a_value_that_is_not_known_is_refused(self):
        with helm.Chart.load(str(chart_folder)) as chart, self.assertRaisesRegex(helm.HelmError, "replica"):
            chart.validate_schema({"replica": 5})

    def test_the_plain_rendering_is_up_to_date(self):
        plain = by_name((deploy / "kubernetes.yaml").read_text())
        how = "helm template flags scripts/deploy/helm/flags-mesh > scripts/deploy/kubernetes.yaml"
        self.assertEqual(plain, rendered({}), f"write it anew: {how}")


if __name__ == "__main__":
    unittest.main()
