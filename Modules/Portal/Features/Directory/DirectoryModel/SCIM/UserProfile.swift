// SPDX-License-Identifier: Apache-2.0

internal import Tenancy
internal import Text

/// The attributes of a SCIM user that the portal keeps, as the directory has sent them.
package struct UserProfile: Codable, Hashable, Sendable {
    struct Email: Codable, Hashable, Sendable {
        var value, type, display: String?
        var primary: Bool?
    }

    static let nameParts = [
        "formatted", "familyName", "givenName", "middleName", "honorificPrefix", "honorificSuffix",
    ]
    private static let emailCountMax = 20

    var userName = ""
    var externalID, displayName: String?
    /// Nil once an operation has removed it, which deactivates the user.
    var active: Bool? = true
    var name: [String: String] = [:]
    var emails: [Email] = []

    package var isActive: Bool { active == true }

    /// The primary email address, or else the one for work, the first, or the user name.
    func address() throws -> String {
        let email = emails.first { $0.primary == true } ?? emails.first { $0.type?.lowercased() == "work" }
        let text = (email ?? emails.first)?.value ?? userName
        guard let address = try? Account.validID(of: text), address != Account.nodeAddress else {
            throw SCIMRefusal(
                .invalidValue, "a user needs an email address in 'emails' or as 'userName', and '\(text)' is not one")
        }
        return address
    }

    /// Nil if the directory has sent no name.
    var personName: String? {
        let parts = [name["givenName"], name["familyName"]].compactMap(\.self).joined(separator: " ")
        return [displayName, name["formatted"], parts].compactMap { $0.flatMap(Self.accountName) }.first
    }

    var newAccountName: String { personName ?? Self.accountName(from: userName) ?? "Unnamed" }

    /// One line of at most 100 characters, as every account's name is; nil if that is empty.
    private static func accountName(from text: String) -> String? {
        let line = String(text.unicodeScalars.filter { $0.value >= 32 && $0.value != 127 }.prefix(100)).trimmingSpaces
        return line.isEmpty ? nil : line
    }

    var attributes: JSONValue {
        let emails = emails.map {
            JSONValue(omittingEmpty: [
                "value": $0.value.map(JSONValue.string), "type": $0.type.map(JSONValue.string),
                "display": $0.display.map(JSONValue.string), "primary": $0.primary.map(JSONValue.boolean),
            ])
        }
        return JSONValue(omittingEmpty: [
            "externalId": externalID.map(JSONValue.string), "userName": .string(userName),
            "displayName": displayName.map(JSONValue.string), "active": active.map(JSONValue.boolean),
            "name": JSONValue(Self.nameParts.compactMap { part in name[part].map { (part, .string($0)) } }),
            "emails": .array(emails),
        ])
    }

    mutating func apply(_ operations: [PatchOperation]) throws {
        for operation in operations { try apply(operation) }
        emails.removeAll { $0.value == nil }
        guard !userName.isEmpty else { throw SCIMRefusal(.invalidValue, "'userName' is required") }
    }

    private mutating func apply(_ operation: PatchOperation) throws {
        switch operation.path.name {
        case "username": userName = try operation.requiredText(of: "userName")
        case "externalid": externalID = try operation.text(of: "externalId")
        case "displayname": displayName = try operation.text(of: "displayName")
        case "active": active = try operation.truth(of: "active")
        case "name": try changeName(operation)
        case "emails": try changeEmails(operation)
        default: break
        }
    }

    private mutating func changeName(_ operation: PatchOperation) throws {
        guard operation.path.filter.isEmpty else { throw SCIMRefusal(.invalidPath, "'name' has a single value") }
        let value = operation.path.subAttribute.map { [$0: operation.newValue] } ?? operation.newValue
        guard value != .null else {
            name = [:]
            return
        }
        for member in try SCIMValue(value).attributes(of: "'name'") {
            guard let part = Self.nameParts.first(where: { $0.lowercased() == member.name.lowercased() }) else {
                continue
            }
            name[part] = try SCIMValue(member.value).text(of: part)
        }
    }

    private mutating func changeEmails(_ operation: PatchOperation) throws {
        if operation.path.isPlain {
            guard operation.verb != .remove else { throw SCIMRefusal(.mutability, "'emails' is required") }
            if operation.verb == .replace { emails = [] }
            for element in SCIMValue(operation.newValue).elements {
                var email = Email()
                try email.set(element)
                emails.removeAll { $0.value == email.value && $0.type == email.type }
                try add(email)
            }
            return
        }
        let filter = operation.path.filter
        let change = operation.path.subAttribute.map { [$0: operation.newValue] } ?? operation.newValue
        let selected = emails.filter { $0.matches(filter) }
        emails.removeAll { $0.matches(filter) }
        guard change != .null else { return }
        // Entra ID replaces the address for work even if there is none yet.
        var new = Email()
        try new.set(JSONValue(filter.map { ($0.path.name, .string($0.value)) }))
        for var email in selected.isEmpty ? [new] : selected {
            try email.set(change)
            try add(email)
        }
    }

    private mutating func add(_ email: Email) throws {
        guard emails.count < Self.emailCountMax else {
            throw SCIMRefusal(.invalidValue, "a user has at most \(Self.emailCountMax) 'emails'")
        }
        for index in emails.indices where email.primary == true && emails[index].primary == true {
            emails[index].primary = false
        }
        emails.append(email)
    }
}

extension UserProfile.Email {
    fileprivate mutating func set(_ object: JSONValue) throws {
        for member in try SCIMValue(object).attributes(of: "each of the 'emails'") {
            switch member.name.lowercased() {
            case "value": value = try SCIMValue(member.value).text(of: "value")
            case "type": type = try SCIMValue(member.value).text(of: "type")
            case "display": display = try SCIMValue(member.value).text(of: "display")
            case "primary": primary = member.value == .null ? nil : try SCIMValue(member.value).truth(of: "primary")
            default: break
            }
        }
    }

    func matches(_ filter: [Comparison]) -> Bool {
        let texts = ["value": value, "type": type, "display": display, "primary": "\(primary == true)"]
        return filter.allSatisfy { texts[$0.path.name]??.lowercased() == $0.value.lowercased() }
    }
}
