// SPDX-License-Identifier: Apache-2.0

import ClusterControl
import ClusterSecurity
import Metadata
import Primitives
import Testing

private let ann = Principal.user("ann")

private func allow(
    _ operation: AccessOperation = .read, _ kind: ResourceKind = .topic, _ name: String = "pay",
    _ match: ResourcePattern.Match = .literal, to principal: Principal = ann, from host: String = "*"
) -> AccessControlEntry {
    AccessControlEntry(.allow, operation, on: ResourcePattern(kind, name, match), to: principal, from: host)
}

@Suite("access rules, roles and credentials")
struct AccessTests {
    private func add(_ entry: AccessControlEntry, to deciding: inout Deciding) throws -> AccessRefusal? {
        try deciding.run(AlterAccessEntries(adding: [entry])).added[0].refusal
    }

    // MARK: Rules

    @Test("a rule is there once, and gone once a filter picks it")
    func entries() throws {
        var deciding = try Deciding()
        let entries = [allow(), allow(.write), allow(.read, .group, "g")]
        #expect(try deciding.run(AlterAccessEntries(adding: entries + entries)).added.allSatisfy { $0.refusal == nil })
        #expect(deciding.image.security.entries() == entries)
        let offset = deciding.nextOffset
        try deciding.run(AlterAccessEntries(adding: entries))
        #expect(deciding.nextOffset == offset, "what is there is not written again")
        let topics = AccessFilter(kind: .topic), reads = AccessFilter(operation: .read)
        let removed = try deciding.run(AlterAccessEntries(removing: [topics, reads, topics])).removed.map {
            try $0.get()
        }
        #expect(removed == [[entries[0], entries[1]], [entries[0], entries[2]], [entries[0], entries[1]]])
        #expect(deciding.image.security.isEmpty)
    }

    @Test("a trial answers as if, and writes nothing")
    func validateOnly() throws {
        var deciding = try Deciding()
        #expect(try add(allow(), to: &deciding) == nil)
        let command = AlterAccessEntries(adding: [allow(.write)], removing: [AccessFilter()], validateOnly: true)
        #expect(try deciding.run(command).removed[0].get().count == 2)
        try deciding.run(AlterRoles([.init("r", ann, isMember: true)], validateOnly: true))
        try deciding.run(AlterScramCredentials([.init(user: "a", .scramSHA256, sampleCredential)], validateOnly: true))
        #expect(deciding.image.security.records() == [.entryAdded(allow())])
    }

    @Test("a rule that no request could ever meet is refused, and says why")
    func refusedEntries() throws {
        var deciding = try Deciding()
        let long = String(repeating: "x", count: 1_025)
        let cases: [(AccessControlEntry, AccessRefusal)] = [
            (allow(.read, .topic, ""), .invalidResourceName(byteCountMax: 1_024)),
            (allow(.read, .topic, long), .invalidResourceName(byteCountMax: 1_024)),
            (allow(.create, .cluster, "other"), .notTheCluster("other")),
            (allow(.create, .cluster, "kafka-cluster", .prefixed), .notTheCluster("kafka-cluster")),
            (allow(.clusterAction), .operationNotOfKind(.clusterAction, .topic)),
            (allow(from: "broker.example"), .notAnAddress("broker.example")),
            (allow(from: "10.0.0.0/8"), .notAnAddress("10.0.0.0/8")),
            (allow(to: .user("a\nb")), .invalidName("a\nb")), (allow(to: .role(long)), .invalidName(long)),
        ]
        for (entry, refusal) in cases { #expect(try add(entry, to: &deciding) == refusal) }
        for lawful in [allow(to: .everybody), allow(to: .anonymous), allow(.all, .cluster, "kafka-cluster")] {
            #expect(try add(lawful, to: &deciding) == nil)
        }
        #expect(deciding.image.security.entryCount == 3)
    }

    @Test("one request changes ten thousand rules and no more")
    func changeCount() throws {
        var deciding = try Deciding()
        let countMax = AlterAccessEntries.changeCountMax
        let entries = (0...countMax).map { allow(.read, .topic, "t\($0)") }
        let added = try deciding.run(AlterAccessEntries(adding: entries)).added
        #expect(added.compactMap(\.refusal) == [.tooManyChanges(countMax: countMax)])
        #expect(try add(entries[countMax], to: &deciding) == nil)
        let all = AccessFilter(), few = AccessFilter(name: "t1")
        let removed = try deciding.run(AlterAccessEntries(removing: [all, few])).removed
        #expect(removed[0].refusal == .tooManyChanges(countMax: countMax))
        #expect(try removed[1].get() == [entries[1]])
        try deciding.run(AlterAccessEntries(removing: [all]))
        #expect(deciding.image.security.entryCount == 0)
    }

    // MARK: Roles

    @Test("users join roles and leave them; nobody joins as a role or as everybody")
    func roles() throws {
        var deciding = try Deciding()
        func alter(_ role: String, _ member: Principal, _ isMember: Bool = true) throws -> AccessRefusal? {
            try deciding.run(AlterRoles([.init(role, member, isMember: isMember)]))[0].refusal
        }
        #expect(try alter("readers", ann) == nil && alter("auditors", ann) == nil && alter("readers", ann) == nil)
        #expect(deciding.image.security.roles(of: ann) == ["auditors", "readers"])
        #expect(try alter("readers", ann, false) == nil && alter("readers", ann, false) == nil)
        #expect(deciding.image.security.roles(of: ann) == ["auditors"])
        for member in [Principal.role("auditors"), .everybody, .anonymous] {
            #expect(try alter("readers", member) != nil, "\(member)")
        }
        #expect(try alter("", ann) == .invalidName(""))
        for number in 1..<AlterRoles.roleCountMax { #expect(try alter("r\(number)", ann) == nil) }
        #expect(try alter("one more", ann) == .tooManyEntries(countMax: AlterRoles.roleCountMax))
    }

    // MARK: Credentials

    @Test("a user has a credential for each mechanism; the last one takes the secret of decoys along")
    func credentials() throws {
        var deciding = try Deciding()
        func alter(_ mechanism: SaslMechanism, _ credential: ScramCredential?) throws -> AccessRefusal? {
            try deciding.run(AlterScramCredentials([.init(user: "ann", mechanism, credential)]))[0].refusal
        }
        #expect(try alter(.scramSHA256, nil) == .unknownCredential(user: "ann"))
        #expect(deciding.image.security == SecurityImage())
        #expect(try alter(.scramSHA256, sampleCredential) == nil)
        #expect(deciding.image.security.credentials(of: "ann").map(\.mechanism) == [.scramSHA256])
        #expect(deciding.image.security.decoySecret.count == 32)
        #expect(try alter(.scramSHA256, nil) == nil)
        #expect(deciding.image.security == SecurityImage())
    }

    @Test("a credential that is weak, malformed or not of SCRAM is refused, and so is a name that rules read otherwise")
    func refusedCredentials() throws {
        var deciding = try Deciding()
        func refusal(
            _ user: String = "ann", _ mechanism: SaslMechanism = .scramSHA256,
            _ change: (inout ScramCredential) -> Void = { _ in }
        ) throws -> AccessRefusal? {
            var credential = sampleCredential
            change(&credential)
            return try deciding.run(AlterScramCredentials([.init(user: user, mechanism, credential)]))[0].refusal
        }
        #expect(try refusal { $0.iterations = 4_095 } == .invalidIterations(4_095))
        #expect(try refusal { $0.iterations = .max } == .invalidIterations(.max))
        #expect(try refusal { $0.salt = [] } == .malformedCredential)
        #expect(try refusal { $0.storedKey.removeLast() } == .malformedCredential)
        #expect(try refusal("ann", .scramSHA512) == .malformedCredential)
        #expect(try refusal("ann", .plain) == .notScram(.plain))
        for name in ["", "*", "ANONYMOUS", "a\u{1b}[2J", "a\u{200b}"] {
            #expect(try refusal(name) == .invalidName(name))
        }
        let twice = AlterScramCredentials.Change(user: "ann", .scramSHA256, sampleCredential)
        #expect(
            try deciding.run(AlterScramCredentials([twice, twice])).allSatisfy { $0.refusal == .duplicateUser("ann") })
        #expect(deciding.image.security == SecurityImage())
    }

    // MARK: Metadata

    @Test("a masked grant is for topics only")
    func maskedGrants() throws {
        var deciding = try Deciding()
        #expect(try add(allow(.readMasked, .group), to: &deciding) == .operationNotOfKind(.readMasked, .group))
        #expect(try add(allow(.readMasked), to: &deciding) == nil)
        #expect(deciding.image.security.entries() == [allow(.readMasked)])
    }

    @Test("a group has rules and roles, but joins no role of the portal")
    func groups() throws {
        var deciding = try Deciding()
        let (staff, team) = (Principal.group("staff"), Principal.teamRole(of: "shop").name)
        func join(_ role: String, isMember: Bool = true) throws -> AccessRefusal? {
            try deciding.run(AlterRoles([.init(role, staff, isMember: isMember)]))[0].refusal
        }
        for name in ["*", "k8s::*"] { #expect(try add(allow(to: .group(name)), to: &deciding) == .invalidName(name)) }
        #expect(try join(team) == .roleTakesNoGroups(team))
        #expect(try add(allow(to: staff), to: &deciding) == nil)
        #expect(try join("readers") == nil)
        var rebuilt = SecurityImage()
        for record in deciding.image.security.records() { rebuilt.replay(record) }
        #expect(rebuilt == deciding.image.security && rebuilt.roles(of: staff) == ["readers"])
        #expect(try join("readers", isMember: false) == nil)
        #expect(deciding.image.security.roles(of: staff).isEmpty)
    }

    @Test("a delta tells of other rules, whether from records or from images, and of none that came and went")
    func deltas() throws {
        var deciding = try Deciding()
        let before = deciding.image
        var recorder = MetadataDeltaRecorder(from: before)
        try recorder.replay(.security(.entryAdded(allow())))
        #expect(recorder.delta().hasOtherSecurity && !recorder.delta().isEmpty)
        #expect(MetadataDelta(from: before, to: recorder.image) == recorder.delta())
        try recorder.replay(.security(.entryRemoved(allow())))
        #expect(recorder.delta().isEmpty)
        #expect(try add(allow(), to: &deciding) == nil)
        #expect(MetadataDelta(from: before, to: deciding.image).hasOtherSecurity)
    }
}

extension Result {
    var refusal: Failure? { if case .failure(let refusal) = self { refusal } else { nil } }
}
