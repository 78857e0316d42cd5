// SPDX-License-Identifier: Apache-2.0

import PortalAPI
import Tenancy

extension DeclaredState {
    struct Product {
        /// `tenant.name`.
        let name: String
        /// That of its name, unless it has moved.
        var tenant: String
        /// Its topics may lack the tenant's prefix.
        var edit = ProductEdit()
        var isPublished = false
        var table: Table?
        let place: String
    }
}

extension DeclaredState.Product {
    init(_ value: FileValue) throws {
        let (name, fields) = try value.item(
            "a product", ["description", "domain", "tags", "owner", "topics", "noticeDays", "state", "table"])
        self.init(name: name, tenant: try value.tenant(of: name), place: value.place)
        edit.description = try fields["description"]?.optionalText("description")
        edit.domain = try fields["domain"]?.optionalText("domain")
        edit.owner = try fields["owner"].map { Rehearsal.name(ofMember: try $0.text("owner")) }
        edit.topics = try fields["topics"]?.list("topics").map { try $0.text("topics") }
        edit.noticeDays = try fields["noticeDays"].map { days in
            let (text, limit) = (try days.text("noticeDays"), Tenancy.Product.noticeDaysMax)
            guard let count = Int(text), (0...limit).contains(count) else {
                throw days.wrong("'noticeDays' has to be a whole number from 0 to \(limit), not '\(text)'")
            }
            return count
        }
        table = try fields["table"].map { try DeclaredState.Table($0, fields: ["lagSeconds"]) }
        // The portal keeps the first spelling of a tag.
        var seen: Set<String> = []
        edit.tags = try fields["tags"]?.list("tags").map { try $0.text("tags") }
            .filter { seen.insert($0.lowercased()).inserted }
        guard let written = fields["state"] else { return }
        let state: Tenancy.Product.State = try written.word("state")
        guard state == .draft || state == .published else {
            throw written.wrong("a file does not end a product", advice: "Use: myelin product deprecate \(name)")
        }
        isPublished = state == .published
    }
}

extension FileValue {
    /// The tenant that a full name begins with.
    package func tenant(of name: String) throws -> String {
        guard let dot = name.firstIndex(of: "."), dot != name.startIndex else {
            throw wrong("'\(name)' lacks its tenant", advice: "Write it as payments.\(name).")
        }
        return String(name[..<dot])
    }
}
