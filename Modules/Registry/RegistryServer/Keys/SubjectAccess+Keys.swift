// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import Primitives
internal import SchemaRegistry

/// A DEK has the rules of its subject, and a KEK those of a topic of its dotted name.
extension SubjectAccess {
    /// Serializers need the DEK as well as deserializers. A rehearsal of the rules does not widen a masked grant.
    func mayGetDEKs(of subject: SubjectName) -> Bool {
        guard rules != nil else { return true }
        guard !subject.isContext, !hasOnlyMaskedGrant(on: subject) else { return false }
        return allows(.read, subject) || allows(.write, subject)
    }

    private func hasOnlyMaskedGrant(on subject: SubjectName) -> Bool {
        guard let authorizer = rules?.authorizer, !subject.isContext else { return false }
        let topic = topic(of: subject)
        return authorizer.masks(topic, for: client) && !authorizer.grants(client, .write, .topic, topic)
    }

    private var maskedGrantRefusal: RegistryRefusal {
        .denied(
            "\(client.principal) is denied the key, because a masked grant gets no key. Turn off the rule ENCRYPT in "
                + "the deserializer, as the topic's sample program does.")
    }

    /// The refusal to show a KEK.
    func refusal(toGetKEK name: String, _ keys: KeyImage) -> RegistryRefusal {
        let isMasked = Set(keys.deks(of: name).map(\.subject)).contains(where: hasOnlyMaskedGrant)
        return isMasked ? maskedGrantRefusal : refusal(.describe, kek: name)
    }

    func requireDEKs(of subject: SubjectName) throws(RegistryRefusal) {
        guard !mayGetDEKs(of: subject) else { return }
        throw hasOnlyMaskedGrant(on: subject) ? maskedGrantRefusal : refusal(.read, subject)
    }

    /// Tells which KEKs the client may get: its own, and those that its subjects use or may use.
    func kekFilter(_ keys: KeyImage, _ schemas: RegistryImage) -> (String) -> Bool {
        // Any team can name any KEK in a rule.
        let needs = Dictionary(
            grouping: schemas.keyNeeds.filter { Self.areOfOneTeam($0.series.kek, $0.series.subject) },
            by: { keys.storedName(of: $0.series.kek) })
        return { name in
            allows(.describe, kek: name)
                || needs[keys.storedName(of: name)]?.contains { mayGetDEKs(of: $0.series.subject) } == true
                || keys.deks(of: name).contains { mayGetDEKs(of: $0.subject) }
        }
    }

    /// The right to give a subject its first DEK of a KEK. A DEK keeps its KEK from being deleted, and shows it to the
    /// subject's readers.
    func requireUse(ofKEK name: String, for subject: SubjectName) throws(RegistryRefusal) {
        if !Self.areOfOneTeam(name, subject) { try require(.write, kek: name) }
    }

    private static func areOfOneTeam(_ kek: String, _ subject: SubjectName) -> Bool {
        KEKName(kek).team.map { subject.name.hasPrefix("\($0).") } ?? false
    }

    func allows(_ operation: AccessOperation, kek name: String) -> Bool {
        allows(operation, topic: KEKName(name).dotted)
    }

    func require(_ operation: AccessOperation, kek name: String) throws(RegistryRefusal) {
        guard allows(operation, kek: name) else { throw refusal(operation, kek: name) }
    }

    func refusal(_ operation: AccessOperation, kek name: String) -> RegistryRefusal {
        let topic = KEKName(name).dotted
        let rule = AccessControlEntry(.allow, operation, on: ResourcePattern(.topic, topic), to: client.principal)
        return .denied(
            "\(client.principal) is denied operation \(operation.word) on KEK '\(name)', which has the ACLs of the "
                + "topic '\(topic)'. Name a team's key TEAM\(KEKName.separator)NAME. Or an administrator can allow it: "
                + rule.command)
    }

    /// Every application of a team has all rights on the team's prefix, and none of them should be able to make the
    /// records unreadable for ever.
    private var mayDestroyKeys: Bool { rules?.authorizer.allows(client, .alter) ?? true }

    /// Why the client may not rewrap DEKs; nil if it may.
    var rewrapObstacle: String? {
        guard !mayDestroyKeys else { return nil }
        return "\(client.principal) may not rewrap keys. A wrong rewrap makes their records unreadable, so it needs "
            + "Alter on the cluster."
    }

    func requirePermanentDeletion() throws(RegistryRefusal) {
        guard mayDestroyKeys else {
            throw .denied(
                "\(client.principal) may not delete keys permanently. That makes their records unreadable, and needs "
                    + "Alter on the cluster.")
        }
    }
}
