// SPDX-License-Identifier: Apache-2.0

import Text

/// StatefulSets, their pods and their volumes.
extension KubernetesAPI {
    /// - Returns: nil if there is no such StatefulSet.
    func replicaCount(ofStatefulSet name: String) async throws -> Int32? {
        try await find(path(ofStatefulSet: name)).map { try Self.replicaCount(of: $0, named: name) }
    }

    func annotation(_ key: String, ofStatefulSet name: String) async throws -> String? {
        try await find(path(ofStatefulSet: name))?["metadata"]?["annotations"]?[key]?.stringValue
    }

    /// Does nothing if there is no such StatefulSet.
    func removeRollingUpdateOptions(ofStatefulSet name: String) async throws {
        let path = path(ofStatefulSet: name)
        guard case .object? = try await find(path)?["spec"]?["updateStrategy"]?["rollingUpdate"] else { return }
        _ = try await call("PATCH", path, ["spec": ["updateStrategy": ["rollingUpdate": .null]]])
    }

    func hasVolumeClaim(_ name: String) async throws -> Bool {
        try await find("api/v1/namespaces/\(namespace)/persistentvolumeclaims/\(name)") != nil
    }

    /// One pod for each ordinal, the highest first.
    func pods(ofStatefulSet name: String, role: NodePod.Role) async throws -> [NodePod] {
        guard let set = try await find(path(ofStatefulSet: name)) else {
            throw Failure("there is no StatefulSet \(name)")
        }
        guard set["status"]?["observedGeneration"]?.text == set["metadata"]?["generation"]?.text,
            let revision = set["status"]?["updateRevision"]?.stringValue
        else { throw Failure("Kubernetes has not yet processed the change of the StatefulSet \(name)") }
        var pods: [NodePod] = []
        for ordinal in (0..<(try Self.replicaCount(of: set, named: name))).reversed() {
            let podName = "\(name)-\(ordinal)"
            let pod = try await find(path(ofPod: podName))
            let metadata = pod?["metadata"]
            pods.append(
                NodePod(
                    name: podName, uid: metadata?["uid"]?.stringValue ?? "", role: role, ordinal: ordinal,
                    state: pod.map { NodePod.State(of: $0, role: role) } ?? .absent,
                    isOutdated: metadata?["labels"]?["controller-revision-hash"]?.stringValue != revision))
        }
        return pods
    }

    /// Removes a pod, which its StatefulSet then creates from the current template.
    ///
    /// A ready pod is evicted, so the disruption budget keeps a node drain from taking another at the same moment.
    /// Other pods are deleted, because the budget would keep two broken pods from being repaired.
    func replace(_ pod: NodePod) async throws {
        let options: JSONValue = ["preconditions": ["uid": .string(pod.uid)]]
        if pod.state == .ready {
            let eviction: JSONValue = [
                "apiVersion": "policy/v1", "kind": "Eviction", "metadata": ["name": .string(pod.name)],
                "deleteOptions": options,
            ]
            _ = try await call("POST", path(ofPod: pod.name) + "/eviction", eviction)
        } else {
            _ = try await call("DELETE", path(ofPod: pod.name), options)
        }
    }

    private func path(ofStatefulSet name: String) -> String {
        "apis/apps/v1/namespaces/\(namespace)/statefulsets/\(name)"
    }

    private func path(ofPod name: String) -> String { "api/v1/namespaces/\(namespace)/pods/\(name)" }

    private static func replicaCount(of set: JSONValue, named name: String) throws -> Int32 {
        guard case .number(let text)? = set["spec"]?["replicas"], let count = Int32(text), count >= 0 else {
            throw Failure("the StatefulSet \(name) has no number of replicas")
        }
        return count
    }
}

extension NodePod.State {
    /// A pod counts as down only if its status says so. The node's container has the name of its role.
    fileprivate init(of pod: JSONValue, role: NodePod.Role) {
        func entry(of list: String, with key: String, _ text: String) -> JSONValue? {
            guard case .array(let entries)? = pod["status"]?[list] else { return nil }
            return entries.first { $0[key]?.stringValue == text }
        }
        if pod["metadata"]?["deletionTimestamp"]?.stringValue != nil {
            self = .absent
        } else if entry(of: "conditions", with: "type", "Ready")?["status"]?.stringValue == "True" {
            self = .ready
        } else if case .boolean(let hasStarted)? = entry(of: "containerStatuses", with: "name", role.rawValue)?[
            "started"]
        {
            self = hasStarted ? .unready : .down
        } else {
            self = pod["status"]?["phase"]?.stringValue == "Pending" ? .down : .unready
        }
    }
}
