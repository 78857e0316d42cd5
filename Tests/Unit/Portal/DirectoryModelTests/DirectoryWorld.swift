// SPDX-License-Identifier: Apache-2.0

import DirectoryModel
import Primitives
import Tenancy
import TestRows
import Testing
import Text

/// The people of `TenancyWorld`, and a directory that sends requests as JSON.
struct DirectoryWorld {
    private struct HomedRows: Rows {
        let base: MemoryRows
        let home: RowHome?
        var features: [any FeatureRules] { base.features }

        func find<R: Row>(_ type: R.Type, _ id: String) throws -> R? { try base.find(type, id) }

        func all<R: Row>(_ type: R.Type, where member: String, is value: String) throws -> [R] {
            try base.all(type, where: member, is: value)
        }
    }

    var rules = SignInRules(adminGroups: ["Platform"])
    var rows: MemoryRows
    let root: Account
    var home = RowHome(life: "first", brokers: [.run(1, at: 1), .run(2, at: 1)])
    var now: Int64 = 2_000

    init() throws {
        let world = try TenancyWorld(features: [DirectoryRules()])
        (rows, root) = (world.rows, try world.account(.platformAdmin))
        (rules.servesSCIM, rules.exemptFromSCIM) = (true, ["*"])
    }

    @discardableResult
    mutating func decide<Answer>(_ body: (inout Draft, SignInRules) throws -> Answer) throws -> Answer {
        now += 1
        var draft = Draft(HomedRows(base: rows, home: home), at: Timestamp(now))
        let answer = try body(&draft, rules)
        try rows.decide { $0 = draft }
        return answer
    }

    /// - Parameter id: Also the local part of the address.
    mutating func addUser(_ id: String, _ more: String = "") throws {
        let body = try JSONValue(parsing: #"{"userName":"\#(id)@pay.example"\#(more)}"#)
        try decide { try $0.directory.createUser(id: id, PatchOperation.all(setting: body), by: $1) }
    }

    mutating func patchUser(_ id: String, _ operations: String) throws {
        try decide { try $0.directory.editUser(id, Self.patch(operations), isWhole: false, by: $1) }
    }

    mutating func setActive(_ id: String, _ isActive: Bool) throws {
        try patchUser(id, #"{"op":"replace","value":{"active":\#(isActive)}}"#)
    }

    /// - Parameter id: Also the display name.
    mutating func addGroup(_ id: String, named name: String? = nil, externalID: String? = nil, _ members: String...)
        throws
    {
        let members = JSONValue.array(members.map { ["value": .string($0)] })
        let operations = try PatchOperation.all(setting: [
            "displayName": .string(name ?? id), "externalId": externalID.map(JSONValue.string) ?? .null,
            "members": members,
        ])
        try decide { try $0.directory.createGroup(id: id, GroupEdit(operations, isWhole: true), by: $1) }
    }

    mutating func patchGroup(_ id: String, _ operations: String) throws {
        try decide { try $0.directory.editGroup(id, GroupEdit(Self.patch(operations), isWhole: false), by: $1) }
        try runUpdate(of: id)
    }

    mutating func runUpdate(of group: String) throws {
        while let update = try rows.find(GroupUpdate.self, group) {
            let users = try rows.all(DirectoryMember.self, where: "group", is: group).map(\.user)
            try decide { try $0.directory.advance(update, over: users.filter { $0 > update.lastUser }, by: $1) }
        }
    }

    mutating func give(_ role: TenantRole, to name: String, in team: String = "pay") throws {
        try decide { [root] draft, _ in try draft.members.setRole(role, of: name, in: team, by: root) }
    }

    @discardableResult
    mutating func signIn(
        _ id: String, subject: String? = nil, isProved: Bool = true, externalID: String? = nil, groups: [String] = []
    ) throws -> Account {
        var person = ProviderPerson(
            ProviderIdentity(issuer: "idp", subject: subject ?? id), email: "\(id)@pay.example", name: id,
            isVerified: isProved ? true : nil, groups: .listed(groups))
        person.externalID = externalID
        return try decide { try $0.accounts.signIn(person, by: $1) }
    }

    mutating func watch(by witness: DirectoryState.Mark? = nil) throws {
        try decide { try $0.directory.watch(by: witness, under: $1) }
    }

    func account(_ id: String) throws -> Account { try #require(try rows.find(Account.self, "\(id)@pay.example")) }

    func role(of id: String, in team: String = "pay") throws -> TenantRole? {
        try rows.all(Member.self, where: "account", is: "\(id)@pay.example").first { $0.tenant == team }?.role
    }

    func mayAct(_ id: String) throws -> Bool {
        let (account, rows) = (try account(id), HomedRows(base: rows, home: home))
        return (try? rows.accounts.checkMayAct(account, with: nil, by: rules, at: Timestamp(now))) != nil
    }

    func notices(_ type: String) throws -> [Notice] {
        try rows.all(Notice.self, where: "type", is: "directory.\(type)")
    }

    static func patch(_ operations: String) throws -> [PatchOperation] {
        try PatchOperation.all(inPatch: SCIMValue.body(Array(#"{"Operations":[\#(operations)]}"#.utf8)))
    }
}

extension RowHome.BrokerRun {
    static func run(_ id: Int32, at time: Int64, files: Int64 = 7) -> Self {
        Self(id: id, startedAt: Timestamp(time), files: files)
    }
}
