// SPDX-License-Identifier: Apache-2.0

internal import SchemaRegistry
internal import Settings
internal import Tenancy
internal import Text

extension ODCSReader {
    /// As deep as `FieldTree` follows a schema, so that every contract that the portal writes can be read.
    private static let depthMax = 48
    /// As many as a topic can have. Each sensitive property is compared with each of them.
    static let maskCountMax = 100
    /// The standard leaves the words open. Any word but these calls a field sensitive.
    private static let harmlessWords = ["public", "open", "internal", "none", "unclassified"]
    private static let noWords = ["false", "no", "n", "off", "0"]
    private static let omittedOfElements = ["id", "businessName", "tags", "relationships", "authoritativeDefinitions"]
    private static let omittedOfProperties =
        omittedOfElements + [
            "customProperties", "primaryKey", "primaryKeyPosition", "unique", "partitioned", "partitionKeyPosition",
            "encryptedName", "transformSourceObjects", "transformLogic", "transformDescription", "examples",
            "criticalDataElement",
        ]

    /// - Parameter format: That of the contract's Kafka server.
    mutating func readTopic(_ node: FileNode, format: FileNode?, _ budget: WorkBudget) throws(ContractRefusal) {
        let what = "an object of 'schema'"
        let members = try members(
            of: node, what,
            taking: [
                "name", "physicalName", "logicalType", "physicalType", "description", "properties", "customProperties",
            ],
            omitting: Self.omittedOfElements + ["dataGranularityDescription", "quality"])
        guard contract.topics.count < Product.topicCountMax else {
            throw ContractRefusal("a product has at most \(Product.topicCountMax) topics", at: node.line)
        }
        let name = try node.required("name", of: what).text()
        var topic = TopicContract(name: try members["physicalName"]?.text() ?? name)
        (topic.line, topic.description) = (node.line, try members["description"]?.text())
        let own = try customProperties(
            members["customProperties"],
            [
                "classification", "maskedFields", "partitions", "cleanupPolicy", "keySchema", "valueSchema", "withheld",
                "grants",
            ])
        topic.classification = try own["classification"]?.choice()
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
            var (schema, root) = (topic.schemas[.value] ?? SchemaContract(), FieldTree(.object))
            root.children = try fields(properties, below: [], depth: 0, of: &topic, budget)
            if schema.format == nil, schema.text == nil { schema.format = try format?.choice() }
            (schema.fields, schema.line) = (root, schema.text == nil ? properties.line : schema.line)
            topic.schemas[.value] = schema
        }
        for name in [name, topic.name] { elements[name.lowercased()] = contract.topics.count }
        contract.topics.append(topic)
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

    // MARK: Properties

    private mutating func fields(
        _ list: FileNode, below path: [String], depth: Int, of topic: inout TopicContract, _ budget: WorkBudget
    )
        throws(ContractRefusal) -> [FieldTree]
    {
        var (fields, names) = ([FieldTree](), Set<String>())
        for node in list.items {
            let name = try node.required(node["physicalName"] == nil ? "name" : "physicalName", of: "a property")
                .verbatim()
            guard names.insert(name).inserted else {
                throw ContractRefusal("the property '\(name.prefix(60))' stands here twice", at: node.line)
            }
            var field = try type(node, at: path + [name], depth: depth, isRequired: false, of: &topic, budget)
            field.name = name
            fields.append(field)
        }
        return fields
    }

    /// - Parameter isRequired: Holds unless the file says otherwise.
    private mutating func type(
        _ node: FileNode, at path: [String], depth: Int, isRequired: Bool, of topic: inout TopicContract,
        _ budget: WorkBudget
    ) throws(ContractRefusal) -> FieldTree {
        guard depth < Self.depthMax else {
            throw ContractRefusal("properties are nested more than \(Self.depthMax) deep", at: node.line)
        }
        // Masks and the names of Avro's types repeat the whole path of each property, and masks fold its letters.
        try node.pay(steps: path.reduce(100) { $0 + 16 * $1.utf8.count }, from: budget)
        let members = try members(
            of: node, "a property",
            taking: [
                "name", "physicalName", "logicalType", "physicalType", "logicalTypeOptions", "required", "description",
                "classification", "quality", "properties", "items",
            ], omitting: Self.omittedOfProperties)
        var field = FieldTree(try members["logicalType"]?.choice(), typeName: try members["physicalType"]?.text() ?? "")
        field.isRequired = try members["required"]?.boolean() ?? isRequired
        field.documentation = try members["description"]?.verbatim() ?? ""
        let marks = try Self.marks(in: members)
        if marks.contains(where: \.isRestricted) {
            topic.sensitiveFields.append((path, marks.contains(.personal) ? .personal : .confidential))
        } else if !marks.isEmpty {
            topic.harmlessFields.append(path)
        }
        for (key, kind) in [("properties", FieldTree.Kind.object), ("items", .array)] {
            guard let inner = members[key] else { continue }
            guard field.kind ?? kind == kind else { throw inner.refusal("needs 'logicalType: \(kind)'") }
            field.kind = kind
            field.children =
                try kind == .array
                ? [type(inner, at: path, depth: depth + 1, isRequired: true, of: &topic, budget)]
                : fields(inner, below: path, depth: depth + 1, of: &topic, budget)
        }
        for rule in members["quality"]?.items ?? [] {
            if let values = rule["arguments"]?["validValues"], field.kind == .string, field.symbols.isEmpty,
                try rule["mustBe"]?.text() == "0"
            {
                for value in values.items { field.symbols.append(try value.verbatim()) }
            } else {
                omit("quality", rule)
            }
        }
        if let options = members["logicalTypeOptions"] { try readOptions(options, of: &field, budget) }
        return field
    }

    /// What a property or a topic is called by its classification, its tags and its custom properties.
    private static func marks(in members: [String: FileNode]) throws(ContractRefusal) -> [OwnedTopic.Classification] {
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

    private mutating func readOptions(_ node: FileNode, of field: inout FieldTree, _ budget: WorkBudget)
        throws(ContractRefusal)
    {
        guard case .mapping(let pairs) = node.content else { throw node.refusal("has to have lines like name: value") }
        for (key, unnamed) in pairs {
            try node.pay(steps: 20 + key.utf8.count + field.children.count, from: budget)
            let value = unnamed.named("'\(key.prefix(60))'")
            switch (field.optionNames.first { $0.folded == key.folded }, key.folded) {
            case (let name?, "pattern"), (let name?, "format"):
                field.keywords.append(JSONMember(name, .string(try value.verbatim())))
            case (let name?, "uniqueitems"): field.keywords.append(JSONMember(name, .boolean(try value.boolean())))
            case (let name?, _):
                guard case .number(let number)? = try? JSONValue(parsing: try value.text()) else {
                    throw value.refusal("has to be a number such as 12 or 0.5")
                }
                field.keywords.append(JSONMember(name, .number(number)))
            case (nil, "format") where field.kind == .integer || field.kind == .number:
                field.keywords.append(JSONMember("format", .string(try value.text().lowercased())))
            case (nil, "required") where !field.children.isEmpty:
                let names = Set(try value.texts())
                for index in field.children.indices where names.contains(field.children[index].name) {
                    field.children[index].isRequired = true
                }
            case (nil, _): omit("logicalTypeOptions.\(key.prefix(60))", value)
            }
        }
    }
}
