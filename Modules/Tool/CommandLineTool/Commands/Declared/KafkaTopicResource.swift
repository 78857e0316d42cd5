// SPDX-License-Identifier: Apache-2.0

import PortalAPI

/// Reads Strimzi's `KafkaTopic` resources as declared topics.
struct KafkaTopicResource {
    /// The label that names a topic's tenant.
    static let ownerLabel = "myelin.owner"

    /// The fields of Kubernetes' `ObjectMeta`, most of which only `kubectl get` writes.
    private static let metadataFields = [
        "name", "namespace", "labels", "annotations", "generateName", "uid", "resourceVersion", "generation",
        "creationTimestamp", "deletionTimestamp", "deletionGracePeriodSeconds", "finalizers", "ownerReferences",
        "managedFields", "selfLink",
    ]

    /// The tenant of the topics that have no label. Without it, a topic's name begins with its tenant.
    let defaultOwner: String?

    /// The topics of a Kubernetes resource, or nil if the document is not one.
    func topics(in document: FileValue) throws -> [DeclaredState.Topic]? {
        guard document.isMapping, let kind = try document.pairs("a file").first(where: { $0.key == "kind" })?.value
        else { return nil }
        switch try kind.text("kind") {
        case "KafkaTopic": return [try topic(document)]
        case "List", "KafkaTopicList":
            let items = try document.fields("a list", ["apiVersion", "kind", "metadata", "items"])["items"]
            return try (items?.list("items") ?? []).attemptEach { item in
                guard let topics = try topics(in: item) else { throw item.wrong("an item of a list lacks 'kind'") }
                return topics
            }.flatMap(\.self)
        case let other:
            throw kind.wrong(
                "a resource of the kind '\(other)' cannot be applied",
                advice: "Of Kubernetes resources, only KafkaTopic is read. Declare users under 'applications'.")
        }
    }

    private func topic(_ resource: FileValue) throws -> DeclaredState.Topic {
        let kind = "a KafkaTopic"
        let fields = try resource.fields(kind, ["apiVersion", "kind", "metadata", "spec", "status"])
        let version = try resource.required("apiVersion", of: kind, in: fields)
        guard version.hasPrefix("kafka.strimzi.io/") else {
            throw resource.wrong("only Strimzi's KafkaTopic is read, and this one is of '\(version)'")
        }
        let metadata = try fields["metadata"]?.fields("metadata", Self.metadataFields) ?? [:]
        let spec = try fields["spec"]?.fields("spec", ["topicName", "partitions", "replicas", "config"]) ?? [:]
        let name = try spec["topicName"]?.text("topicName") ?? resource.required("name", of: "metadata", in: metadata)
        let label = try metadata["labels"]?.pairs("labels").first { $0.key == Self.ownerLabel }?.value.text("owner")
        guard let owner = label ?? defaultOwner ?? name.firstIndex(of: ".").map({ String(name[..<$0]) }) else {
            throw resource.wrong(
                "nothing says whose topic '\(name)' is",
                advice: "Add --owner TENANT, or the label '\(Self.ownerLabel): TENANT'.")
        }
        var topic = DeclaredState.Topic(name: name, owner: owner, place: resource.place)
        topic.namesOwner = label != nil
        topic.partitions = try spec["partitions"]?.count("partitions")
        topic.replicas = try spec["replicas"]?.count("replicas")
        let settings = try spec["config"]?.pairs("config") ?? []
        try DeclaredState.checkOnce(settings.map { ("setting '\($0.lowercased())'", $1.place) })
        topic.settings = try settings.attemptEach { try $1.setting($0) }
        return topic
    }
}

extension Comparison {
    /// A warning for each topic whose `replicas` may not hold, because the cluster chooses the replication factor.
    var unappliedReplicas: [String] {
        declared.topics.compactMap { topic in
            let present = known.topics[topic.name]?.live?.replicationFactor
            guard let replicas = topic.replicas, Int(replicas) != present else { return nil }
            let fact = present.map { "has a replication factor of \($0)" } ?? "gets the cluster's replication factor"
            return "\(topic.place): 'replicas: \(replicas)' is not applied; topic '\(topic.name)' \(fact)"
        }
    }
}
