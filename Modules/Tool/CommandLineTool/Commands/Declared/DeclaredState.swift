// SPDX-License-Identifier: Apache-2.0

import Foundation
package import PortalAPI
import Primitives
import Settings
import Tenancy
import Text

/// The desired state that the files declare.
struct DeclaredState {
    struct Tenant {
        let name: String
        var contact, costCentre: String?
        var members: [Member] = []
        /// Whether the file has the field `members`.
        var listsMembers = false
        let place: String
    }

    struct Member {
        /// An email address or `group:NAME`, as the portal spells it.
        let name: String
        let role: TenantRole
        let place: String
    }

    struct Application {
        let name: ApplicationName
        let program: Program?
        let place: String
        var sender: Sender?
        var identities: [Identity] = []
    }

    struct Topic {
        let name: String
        let owner: String
        /// False where the owner follows from the name.
        var namesOwner = false
        var description: String?
        var classification: OwnedTopic.Classification?
        var maskedFields: [String]?
        var partitions: Int32?
        /// Only a `KafkaTopic` has it.
        var replicas: Int32?
        /// Why a new topic needs an exception, if it breaks a policy.
        var reason: String?
        /// In each setting's own unit; nil takes the cluster's default.
        var settings: [(name: String, value: String?)] = []
        var keepsForEver: Bool?
        var table: Table?
        var schemas: [Schema] = []
        /// Serves only for the estimate of its cost.
        var expectedBytesPerDay: Int64?
        let place: String
    }

    struct Access {
        let application: ApplicationName
        /// Empty in the access to a product.
        let topic: String
        var product: String?
        let operation: TopicAccess.Operation
        let purpose: String
        /// The expiry as written in the file.
        var expires: String?
        /// Nil if the file leaves it open. A new request is then for a full grant.
        var isMasked: Bool?
        let place: String
    }

    private(set) var tenants: [Tenant] = []
    private(set) var applications: [Application] = []
    private(set) var topics: [Topic] = []
    private(set) var access: [Access] = []
    private(set) var products: [Product] = []
    private(set) var derivedTopics: [Derived] = []
    private(set) var features: [any DeclaredFeature]
    /// Signs that the files are incomplete, as sentences.
    var damage: [String] = []

    /// - Parameter owner: The tenant of the `KafkaTopic` resources that name none.
    /// - Throws: `Failures` with the file and line of each invalid or duplicate declaration.
    init(_ documents: [FileValue], features: [any DeclaredFeature.Type], owner: String? = nil) throws {
        self.features = features.map { $0.init() }
        var failures = Failures()
        for document in documents {
            do {
                if let resources = try KafkaTopicResource(defaultOwner: owner).topics(in: document) {
                    topics += resources
                } else {
                    try read(document, noting: &failures)
                }
            } catch { failures.add(error) }
        }
        var names: [[(name: String, place: String)]] = tenants.map {
            $0.members.map { ("member '\($0.name)'", $0.place) }
        }
        names.append(tenants.map { ("tenant '\($0.name)'", $0.place) })
        names.append(applications.map { ("application '\($0.name)'", $0.place) })
        names.append(topics.map { ("topic '\($0.name)'", $0.place) })
        names.append(access.map { ("\($0)", $0.place) })
        names.append(products.map { ("product '\($0.name)'", $0.place) })
        names += self.features.map { $0.items.map { ($0.name, $0.place) } }
        names.append(derivedTopics.map { ("derived topic '\($0.name)'", $0.place) })
        for list in names { failures.attempt { try Self.checkOnce(list) } }
        try failures.throwIfAny()
    }

    /// Leaves out each owner of a product who has not joined its tenant, as nobody has on a new node.
    func withoutAbsentOwners(in known: KnownState) -> Self {
        var state = self
        for (index, product) in products.enumerated() {
            let member = known.tenants[product.tenant]?.members.first { $0.email == product.edit.owner }
            if member == nil || member?.standing == .invited { state.products[index].edit.owner = nil }
        }
        return state
    }

    /// Removes what a node cannot create while it starts, and the access of the applications that this would bring.
    ///
    /// - Returns: Those applications.
    mutating func skipAtStart() -> [String] {
        var skipped: [String] = []
        for index in features.indices { skipped += features[index].skipAtStart() }
        access.removeAll { skipped.contains("\($0.application)") }
        return skipped
    }

    /// Removes the references to those applications that nobody has created on the node.
    func withoutAbsent(applications names: [String], in known: KnownState) -> Self {
        let absent = Set(names).subtracting(known.tenants.values.flatMap(\.applicationNames))
        var state = self
        for index in features.indices { state.features[index].forget(applications: absent) }
        return state
    }

    private mutating func read(_ document: FileValue, noting failures: inout Failures) throws {
        let sections =
            ["tenants", "applications", "topics", "access", "products"]
            + features.flatMap { type(of: $0).sections } + ["derivedTopics"]
        let file = FileSections(lists: try document.fields("a file", sections, noting: &failures))
        func section<Item>(_ name: String, _ read: (FileValue) throws -> Item) -> [Item] {
            file.items(name, noting: &failures, read)
        }
        tenants += section("tenants", Tenant.init)
        applications += section("applications", Application.init)
        topics += section("topics", Topic.init)
        access += section("access", Access.init)
        products += section("products", Product.init)
        for index in features.indices { features[index].read(file, noting: &failures) }
        derivedTopics += section("derivedTopics", Derived.init)
    }

    static func checkOnce(_ things: [(name: String, place: String)]) throws {
        var places: [String: String] = [:]
        var failures = Failures()
        for (name, place) in things {
            if let other = places.updateValue(place, forKey: name) {
                failures.add(Failure.usage("\(place): \(name) is declared already, in \(other)"))
            }
        }
        try failures.throwIfAny()
    }
}

extension FileValue {
    /// Reads a list item, which is either a mapping of fields or just a name.
    package func item(_ kind: String, _ known: [String]) throws -> (name: String, fields: [String: FileValue]) {
        guard !isText else { return (try text("name"), [:]) }
        let fields = try fields(kind, ["name"] + known)
        return (try required("name", of: kind, in: fields), fields)
    }

    package func required(_ field: String, of kind: String, in fields: [String: FileValue]) throws -> String {
        guard let value = fields[field], !value.isNull else { throw wrong("\(kind) lacks '\(field)'") }
        return try value.text(field)
    }

    /// Reads one of the words of `Word`, in any letter case.
    package func word<Word: Choice>(_ name: String) throws -> Word {
        let text = try text(name)
        guard let word = Word.allCases.first(where: { $0.rawValue.lowercased() == text.lowercased() }) else {
            let words = Word.allCases.map { $0.rawValue.lowercased() }.joined(separator: ", ")
            throw wrong("'\(name)' has to be one of \(words), not '\(text)'")
        }
        return word
    }
}

extension DeclaredState.Tenant {
    fileprivate init(_ value: FileValue) throws {
        let (name, fields) = try value.item("a tenant", ["contact", "costCentre", "members"])
        self.init(name: name, place: value.place)
        contact = try fields["contact"]?.optionalText("contact")
        costCentre = try fields["costCentre"]?.optionalText("costCentre")
        listsMembers = fields["members"] != nil
        members = try (fields["members"]?.pairs("members") ?? []).attemptEach { name, role in
            DeclaredState.Member(name: Rehearsal.name(ofMember: name), role: try role.word("role"), place: role.place)
        }
    }
}

extension DeclaredState.Application {
    fileprivate init(_ value: FileValue) throws {
        let (name, fields) = try value.item("an application", ["program", "sendsTo", "signature", "identities"])
        self.init(
            name: try value.nameWithTenant(name), program: try fields["program"]?.word("program"), place: value.place)
        identities = try (fields["identities"]?.list("identities") ?? []).attemptEach(DeclaredState.Identity.init)
        guard let topic = fields["sendsTo"] else {
            if let signature = fields["signature"] { throw signature.wrong("'signature' needs 'sendsTo'") }
            return
        }
        guard program == nil else { throw topic.wrong("an application has 'program' or 'sendsTo', not both") }
        guard identities.isEmpty else { throw topic.wrong("an application has 'identities' or 'sendsTo', not both") }
        sender = Sender(topic: try topic.text("sendsTo"), signature: try fields["signature"]?.word("signature"))
    }
}

extension DeclaredState.Topic {
    fileprivate init(_ value: FileValue) throws {
        let (name, fields) = try value.item(
            "a topic",
            [
                "owner", "description", "classification", "maskedFields", "partitions", "settings", "reason",
                "keepForEver", "expectedBytesPerDay", "residency", "table", "schemas",
            ])
        let prefix = name.firstIndex(of: ".").map { String(name[..<$0]) }
        guard let owner = try fields["owner"]?.text("owner") ?? prefix else {
            throw value.wrong("nothing says whose topic '\(name)' is", advice: "Add 'owner: TENANT'.")
        }
        self.init(name: name, owner: owner, place: value.place)
        namesOwner = fields["owner"] != nil
        var failures = Failures()
        func read<Value>(_ name: String, _ read: (FileValue, String) throws -> Value) -> Value? {
            failures.attempt { try fields[name].map { try read($0, name) } }
        }
        description = read("description") { try $0.optionalText($1) }
        reason = read("reason") { try $0.optionalText($1) }
        classification = read("classification") { try $0.word($1) as OwnedTopic.Classification }
        maskedFields = read("maskedFields") { list, name in try list.list(name).map { try $0.text(name) } }
        partitions = read("partitions") { try $0.count($1) }
        var written = read("settings") { try $0.pairs($1) } ?? []
        if let residency = fields["residency"] { written.append((Residency.settingName, residency)) }
        failures.attempt { try DeclaredState.checkOnce(written.map { ("setting '\($0.lowercased())'", $1.place) }) }
        settings = failures.each(of: written) { try $1.setting($0) }
        table = read("table") { table, _ in
            try DeclaredState.Table(table, fields: ["lagSeconds", "name", "current", "retentionDays", "columnTypes"])
        }
        schemas = read("schemas") { schemas, _ in try DeclaredState.Schema.all(in: schemas, of: name) } ?? []
        keepsForEver = read("keepForEver") { try $0.flag($1) }
        expectedBytesPerDay = read("expectedBytesPerDay") { try $0.size($1) }
        try failures.throwIfAny()
    }
}

extension DeclaredState.Access {
    fileprivate init(_ value: FileValue) throws {
        let kind = "an access"
        let fields = try value.fields(
            kind, ["application", "topic", "product", "operation", "masked", "purpose", "expires"])
        let product = try fields["product"]?.text("product")
        self.init(
            application: try value.nameWithTenant(value.required("application", of: kind, in: fields)),
            topic: try product == nil ? value.required("topic", of: kind, in: fields) : "", product: product,
            operation: try fields["operation"]?.word("operation") ?? .read,
            purpose: try value.required("purpose", of: kind, in: fields), place: value.place)
        guard product == nil || fields["topic"] == nil && operation == .read else {
            throw value.wrong("the access to a product is for reading, and names no topic")
        }
        isMasked = try fields["masked"]?.flag("masked")
        if isMasked == true, operation == .write { throw value.wrong("'masked' is only for an access that reads") }
        expires = try fields["expires"].flatMap { try $0.optionalText("expires") }.map { text in
            do {
                _ = try Moment(reading: text)
            } catch {
                throw value.wrong("'expires' has to be a date such as 2099-12-31: '\(text)' \(error)")
            }
            return text
        }
    }

    /// Whether the access has expired. A date without a time lasts until the end of that day.
    func hasEnded(at now: Timestamp) -> Bool {
        guard let expires, let time = try? TypedTime(expires, at: nil) else { return false }
        return time.end <= now
    }
}

extension DeclaredState.Access: CustomStringConvertible {
    var description: String { "access of \(application) to \(product.map { "product \($0)" } ?? topic): \(operation)" }
}

extension FileValue {
    package func flag(_ name: String) throws -> Bool {
        let text = try text(name)
        guard let flag = ["true": true, "yes": true, "false": false, "no": false][text.lowercased()] else {
            throw wrong("'\(name)' has to be true or false, not '\(text)'")
        }
        return flag
    }

    func count(_ name: String) throws -> Int32 {
        let text = try text(name)
        guard let number = Int32(text), number > 0 else {
            throw wrong("'\(name)' has to be a whole number from 1 on, not '\(text)'")
        }
        return number
    }

    fileprivate func size(_ name: String) throws -> Int64 {
        let text = try text(name)
        guard let size = SizeText.parse(text.filter { $0 != " " }) else {
            throw wrong("'\(name)' has to be a size such as 5GiB, not '\(text)'")
        }
        return size
    }

    package func nameWithTenant(_ text: String, of kind: String = "application") throws -> ApplicationName {
        guard let name = ApplicationName(text) else {
            throw wrong("\(kind) '\(text)' lacks its tenant", advice: "Write it as payments.\(text).")
        }
        return name
    }

    /// Reads a text value; null reads as an empty string.
    package func optionalText(_ name: String) throws -> String { isNull ? "" : try text(name) }

    /// A topic's setting as the cluster stores it: `7d` as milliseconds, a list as one text.
    func setting(_ name: String) throws -> (name: String, value: String?) {
        let name = name.lowercased()
        guard !isNull else { return (name, nil) }
        let text = try list(name).map { try $0.text(name) }.joined(separator: ",")
        // The portal takes empty text for the default, which for cleanup.policy would delete records.
        guard !text.isEmpty else {
            guard SettingsTable.topic[name]?.defaultValue == "" else {
                throw wrong("\(name) cannot be set to nothing", advice: "Write null for the cluster's default.")
            }
            return (name, nil)
        }
        // Pass an unknown setting on: the cluster may be newer than this tool, and will otherwise reject it.
        guard let definition = SettingsTable.topic[name] else { return (name, text) }
        do throws(SettingError) {
            return (name, try definition.checked(text))
        } catch { throw wrong("\(error)") }
    }
}
