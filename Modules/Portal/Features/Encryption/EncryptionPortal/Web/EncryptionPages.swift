// SPDX-License-Identifier: Apache-2.0

internal import EncryptionModel
internal import PortalAPI
internal import PortalService
internal import PortalWeb
internal import SchemaRegistry
internal import Tenancy
internal import Text

enum EncryptionPath {
    static func keys(of team: String) -> PagePath { PagePath("teams", team, "encryption-keys") }
    static func fields(of topic: String) -> PagePath { PagePath("topics", topic, "encryption") }
}

struct EncryptionPages: SubjectPages {
    let frame: PageFrame

    var routes: [PageRoute] {
        let (keys, fields) = (KeyPages(self), FieldPages(self))
        return [
            .get(EncryptionPath.keys(of: ":team"), keys.show), .post(EncryptionPath.keys(of: ":team"), keys.register),
            .get(EncryptionPath.fields(of: ":topic"), fields.show),
            .post(EncryptionPath.fields(of: ":topic"), fields.save),
        ]
    }

    func additions(to page: CorePage, _ visit: Visit) async throws -> PageAdditions {
        switch page {
        case .team(let team): PageAdditions(buttons: [PageLink("View encryption keys", EncryptionPath.keys(of: team))])
        case .schema(let topic): PageAdditions(panels: try await panel(of: topic, visit).map { [$0] } ?? [])
        default: PageAdditions()
        }
    }

    /// Nil if nothing is encrypted, and the account cannot change that.
    private func panel(of topic: OwnedTopic, _ visit: Visit) async throws -> Panel? {
        let title = "Encrypted fields"
        let encryption = await unlessSlow {
            try await service.encryption.encryption(of: topic.name, in: topic.environment, for: visit.account)
        }
        guard let encryption else { return Panel(title: title, text: "They cannot be listed now.") }
        let link =
            try await topicView(visit).mayEditSchemas
            ? PageLink("Choose fields", href(EncryptionPath.fields(of: topic.name), in: topic.environment)) : nil
        let names = encryption.fields.filter(\.isEncrypted).flatMap { [$0.name] + $0.alsoAt }
        guard !names.isEmpty else {
            let text = "None. Producers can encrypt fields with your team’s key, so that no broker sees them."
            return link.map { Panel(title: title, text: text, link: $0) }
        }
        let key = encryption.choice.key.map { " with the key \($0)" } ?? ""
        let start = encryption.choice.rolloutUntil.map { " from \(TimeText.format($0.timestamp)) on" } ?? ""
        let text = "Producers encrypt \(names.joined(separator: ", "))\(key). The brokers refuse clear text\(start)."
        let advice =
            encryption.choice.key.flatMap { KEKName($0).portable == $0 ? nil : KEKName($0).portable }.map {
                " Java refuses the dot in that name. Once the cluster’s upgrade is finalized, choose the same "
                    + "fields again, and the rule calls the key \($0)."
            } ?? ""
        return Panel(title: title, text: text + advice, link: link)
    }
}
