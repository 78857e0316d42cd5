// SPDX-License-Identifier: Apache-2.0

import Foundation
import PortalAPI
import Primitives
import Settings
import Tenancy
import Text

/// The desired state that the files declare. Anything that they do not name stays as it is.
struct DeclaredState {
    struct Tenant {
        let name: String
        var contact, costCentre: String?
        var members: [Member] = []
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
        /// Why a new topic needs an exception, if it breaks a policy.
        var reason: String?
        /// In each setting's own unit; nil takes the cluster's default.
        var settings: [(name: String, value: String?)] = []
        var keepsForEver: Bool?
        var table: Table?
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
    private(set) var useCases: [UseCase] = []

    /// - Throws: `Failure.usage` with the file and line of an invalid or duplicate declaration.
    init(_ documents: [FileValue]) throws {
        for document in documents {
            let lists = try document.fields(
                "a file", ["tenants", "applications", "topics", "access", "products", "useCases"])
            tenants += try lists["tenants"]?.list("tenants").map(Tenant.init) ?? []
            applications += try lists["applications"]?.list("applications").map(Application.init) ?? []
            topics += try lists["topics"]?.list("topics").map(Topic.init) ?? []
            access += try lists["access"]?.list("access").map(Access.init) ?? []
            products += try lists["products"]?.list("products").map(Product.init) ?? []
            useCases += try lists["useCases"]?.list("useCases").map(UseCase.init) ?? []
        }
        try Self.checkOnce(tenants.map { ("tenant '\($0.name)'", $0.place) })
        for tenant in tenants { try Self.checkOnce(tenant.members.map { ("member '\($0.name)'", $0.place) }) }
        try Self.checkOnce(applications.map { ("application '\($0.name)'", $0.place) })
        try Self.checkOnce(topics.map { ("topic '\($0.name)'", $0.place) })
        try Self.checkOnce(access.map { ("\($0)", $0.place) })
        try Self.checkOnce(products.map { ("product '\($0.name)'", $0.place) })
        try Self.checkOnce(useCases.map { ("use case '\($0.name)'", $0.place) })
    }

    fileprivate static func checkOnce(_ things: [(name: String, place: String)]) throws {
        var places: [String: String] = [:]
        for (name, place) in things {
            if let other = places.updateValue(place, forKey: name) {
                throw Failure.usage("\(place): \(name) is declared already, in \(other)")
            }
        }
    }
}

extension FileValue {
    /// Reads a list item, which is either a mapping of fields or just a name.
    func item(_ kind: String, _ known: [String]) throws -> (name: String, fields: [String: FileValue]) {
        guard !isText else { return (try text("name"), [:]) }
        let fields = try fields(kind, ["name"] + known)
        return (try required("name", of: kind, in: fields), fields)
    }

    func required(_ field: String, of kind: String, in fields: [String: FileValue]) throws -> String {
        guard let value = fields[field], !value.isNull else { throw wrong("\(kind) lacks '\(field)'") }
        return try value.text(field)
    }

    /// Reads one of the words of `Word`, in any letter case.
    func word<Word: Choice>(_ name: String) throws -> Word {
        let text = try text(name)
        guard let word = Word(rawValue: text.lowercased()) else {
            let words = Word.allCases.map(\.rawValue).joined(separator: ", ")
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
        members = try (fields["members"]?.pairs("members") ?? []).map { name, role in
            DeclaredState.Member(name: Rehearsal.name(ofMember: name), role: try role.word("role"), place: role.place)
        }
    }
}

extension DeclaredState.Application {
    fileprivate init(_ value: FileValue) throws {
        let (name, fields) = try value.item("an application", ["program"])
        self.init(
            name: try value.application(name), program: try fields["program"]?.word("program"), place: value.place)
    }
}

extension DeclaredState.Topic {
    fileprivate init(_ value: FileValue) throws {
        let (name, fields) = try value.item(
            "a topic",
            [
                "owner", "description", "classification", "maskedFields", "partitions", "settings", "reason",
                "keepForEver", "expectedBytesPerDay", "residency", "table",
            ])
        let prefix = name.firstIndex(of: ".").map { String(name[..<$0]) }
        guard let owner = try fields["owner"]?.text("owner") ?? prefix else {
            throw value.wrong("nothing says whose topic '\(name)' is", advice: "Add 'owner: TENANT'.")
        }
        self.init(name: name, owner: owner, place: value.place)
        namesOwner = fields["owner"] != nil
        description = try fields["description"]?.optionalText("description")
        reason = try fields["reason"]?.optionalText("reason")
        classification = try fields["classification"]?.word("classification")
        maskedFields = try fields["maskedFields"]?.list("maskedFields").map { try $0.text("maskedFields") }
        partitions = try fields["partitions"].map { count in
            let text = try count.text("partitions")
            guard let number = Int32(text), number > 0 else {
                throw count.wrong("'partitions' has to be a whole number from 1 on, not '\(text)'")
            }
            return number
        }
        var written = try fields["settings"]?.pairs("settings") ?? []
        if let residency = fields["residency"] { written.append((Residency.settingName, residency)) }
        try DeclaredState.checkOnce(written.map { ("setting '\($0.lowercased())'", $1.place) })
        settings = try written.map { try $1.setting($0) }
        table = try fields["table"].map { try DeclaredState.Table($0, fields: ["lagSeconds", "name"]) }
        keepsForEver = try fields["keepForEver"]?.flag("keepForEver")
        expectedBytesPerDay = try fields["expectedBytesPerDay"].map { value in
            let text = try value.text("expectedBytesPerDay")
            guard let size = SizeText.parse(text.filter { $0 != " " }) else {
                throw value.wrong("'expectedBytesPerDay' has to be a size such as 5GiB, not '\(text)'")
            }
            return size
        }
    }
}

extension DeclaredState.Access {
    fileprivate init(_ value: FileValue) throws {
        let kind = "an access"
        let fields = try value.fields(
            kind, ["application", "topic", "product", "operation", "masked", "purpose", "expires"])
        let product = try fields["product"]?.text("product")
        self.init(
            application: try value.application(value.required("application", of: kind, in: fields)),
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
    func flag(_ name: String) throws -> Bool {
        let text = try text(name)
        guard let flag = ["true": true, "yes": true, "false": false, "no": false][text.lowercased()] else {
            throw wrong("'\(name)' has to be true or false, not '\(text)'")
        }
        return flag
    }

    fileprivate func application(_ text: String) throws -> ApplicationName {
        guard let name = ApplicationName(text) else {
            throw wrong("application '\(text)' lacks its tenant", advice: "Write it as payments.\(text).")
        }
        return name
    }

    /// Reads a text value; null reads as an empty string.
    func optionalText(_ name: String) throws -> String { isNull ? "" : try text(name) }

    /// A topic's setting as the cluster stores it: `7d` as milliseconds, a list as one text.
    fileprivate func setting(_ name: String) throws -> (name: String, value: String?) {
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
