// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import SchemaRegistry
internal import Settings
internal import Tenancy
internal import Text

extension ODCSReader {
    /// As many as a topic can have. Each sensitive property is compared with each of them.
    static let maskCountMax = 100
    /// The standard leaves the words open. Any word but these calls a field sensitive.
    private static let harmlessWords = ["public", "open", "internal", "none", "unclassified"]
    private static let noWords = ["false", "no", "n", "off", "0"]
    static let omittedOfElements = [
        "id", "businessName", "tags", "relationships", "authoritativeDefinitions", "synonyms", "deprecated",
    ]

    /// - Parameter format: That of the contract's Kafka server.
    mutating func readTopic(_ node: FileNode, format: SchemaFormat?, _ budget: WorkBudget) throws(ContractRefusal) {
        let what = "an object of 'schema'"
        let members = try members(
            of: node, what,
            taking: [
                "name", "physicalName", "logicalType", "physicalType", "description", "properties", "customProperties",
            ],
            omitting: Self.omittedOfElements + ["dataGranularityDescription", "quality", "context"])
        let name = try node.required("name", of: what).text()
        var topic = TopicContract(name: try members["physicalName"]?.text() ?? name)
        (topic.line, topic.description) = (node.line, try text(members["description"], countMax: 1_000))
        let physicalType = try members["physicalType"]?.text().folded
        // datacontract-cli makes this text up, and writes an object for each message of a .proto file.
        if physicalType == "message", topic.description == "Details of \(name)." {
            topic.description = nil
            if topic.name == name, !contract.topics.isEmpty { return omit("messages after the first", node) }
        }
        guard contract.topics.count < Product.topicCountMax else {
            throw ContractRefusal("a product has at most \(Product.topicCountMax) topics", at: node.line)
        }
        let own = try customProperties(
            members["customProperties"],
            [
                "classification", "maskedFields", "partitions", "cleanupPolicy", "keySchema", "valueSchema", "withheld",
                "grants", "namespace", "residency", "erasureSubject",
            ])
        topic.classification = try? own["classification"]?.choice()
        if let word = own["classification"], topic.classification == nil {
            omit("the topic's word for its classification", word)
        }
        if topic.classification == nil {
            let marks = try Self.marks(in: members).filter(\.isRestricted)
            topic.markedClassification = marks.contains(.personal) ? .personal : marks.first
        }
        if let masks = own["maskedFields"] {
            guard masks.items.count <= Self.maskCountMax else {
                throw masks.refusal("has more than \(Self.maskCountMax) names")
            }
            topic.maskedFields = try masks.texts()
        }
        if let regions = own["residency"] { topic.residency = try Self.residency(regions) }
        if let subject = own["erasureSubject"] { topic.erasureSubject = try Self.erasureSubject(subject) }
        topic.cleanupPolicy = try own["cleanupPolicy"]?.texts().joined(separator: ",").lowercased()
        topic.isWithheld = own["withheld"] != nil
        if let count = own["partitions"] {
            topic.partitionCount = Int32(try count.text())
            guard topic.partitionCount ?? 0 > 0 else { throw count.refusal("has to be a whole number from 1 on") }
        }
        for part in RecordPart.allCases {
            if let node = own["\(part.rawValue)Schema"] { topic.schemas[part] = try Self.schema(node) }
        }
        if let properties = members["properties"], !properties.items.isEmpty {
            var (schema, root) = (topic.schemas[.value] ?? SchemaContract(), Property(.object))
            (root.fields, root.line) = (
                try fields(properties, below: [], depth: 0, of: &topic, budget), properties.line
            )
            if physicalType == "record" { root.name = name }
            schema.format = schema.format ?? format
            schema.likelyFormat = ["record": .avro, "message": .protobuf][physicalType]
            schema.namespace = try own["namespace"]?.text()
            (schema.properties, schema.line) = (root, schema.text == nil ? properties.line : schema.line)
            topic.schemas[.value] = schema
        }
        for name in [name, topic.name] { elements[name.lowercased()] = contract.topics.count }
        contract.topics.append(topic)
    }

    private static func residency(_ node: FileNode) throws(ContractRefusal) -> String {
        guard let residency = Residency(try node.texts().joined(separator: ",")) else {
            throw node.refusal("has to be names of regions, or their beginnings followed by *, such as eu-*")
        }
        return residency.isAnywhere ? "*" : residency.description
    }

    private static func erasureSubject(_ node: FileNode) throws(ContractRefusal) -> String {
        guard let subject = ErasureSubject.read(try node.text()) else {
            throw node.refusal("has to be key, header:NAME or field:PATH")
        }
        return subject.description
    }

    private static func schema(_ node: FileNode) throws(ContractRefusal) -> SchemaContract {
        let members = try node.members(of: node.key, ["format", "text", "references", "compatibility", "validation"])
        var schema = SchemaContract()
        schema.line = (members["text"] ?? node).line
        schema.text = try members["text"]?.verbatim()
        schema.format = try members["format"]?.choice() ?? schema.text.flatMap { SchemaFormat(recognizing: $0) }
        schema.compatibility = try members["compatibility"]?.choice()
        // Tools that follow YAML 1.1 read a bare `off` as false, and write that back.
        schema.validation = try members["validation"]?
            .word(among: [("off", "off"), ("id", "id"), ("payload", "payload"), ("false", "off")])
        guard schema.text == nil || schema.format != nil else { throw node.refusal("lacks 'format'") }
        for item in members["references"]?.items ?? [] {
            let version = try item.required("version", of: "a reference")
            guard let number = Int32(try version.text()) else { throw version.refusal("has to be a whole number") }
            schema.references.append(
                SchemaReference(
                    name: try item.required("name", of: "a reference").text(),
                    subject: try item.required("subject", of: "a reference").text(), version: number))
        }
        return schema
    }

    /// What a property or a topic is called by its classification, its tags and its custom properties.
    static func marks(in members: [String: FileNode]) throws(ContractRefusal) -> [OwnedTopic.Classification] {
        var words = [try members["classification"]?.text() ?? ""]
        var tags = (members["tags"]?.items ?? []).compactMap { try? $0.text() }
        for item in members["customProperties"]?.items ?? [] {
            guard let name = try? item["property"]?.text(), let value = item["value"] else { continue }
            let values = (try? value.texts()) ?? ["true"]
            if ["classification", "dataclassification", "sensitivity"].contains(name.folded) {
                words += values
            } else if ["tags", "confluenttags"].contains(name.folded) {
                tags += values
            } else if !values.allSatisfy({ $0.isEmpty || (noWords + ["none"]).contains($0.folded) }) {
                tags.append(String(name.folded.trimmingPrefix("is").trimmingPrefix("contains")))
            }
        }
        let classes = words.filter { !$0.folded.isEmpty }.map { word -> OwnedTopic.Classification in
            if harmlessWords.contains(word.folded) { return .open }
            return SensitiveMark.classification(ofTags: [word]) == .personal ? .personal : .confidential
        }
        let tagged = SensitiveMark.classification(ofTags: tags)
        return classes + (tagged.map { [$0 == .personal ? .personal : .confidential] } ?? [])
    }
}
