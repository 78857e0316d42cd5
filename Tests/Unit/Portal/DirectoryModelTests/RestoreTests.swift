// SPDX-License-Identifier: Apache-2.0

import DirectoryModel
import Primitives
import Tenancy
import TestRows
import Testing

@Suite("rows that may have missed a deactivation")
struct RestoreTests {
    private var world: DirectoryWorld

    init() throws {
        world = try DirectoryWorld()
        try world.addUser("ann")
        try world.addGroup("devs", "ann")
        try world.give(.developer, to: "group:devs")
        try world.runUpdate(of: "devs")
    }

    private func witness() throws -> DirectoryState.Mark { try #require(try world.rows.directory.state()).mark }

    private mutating func restartAllBrokers() { world.home.brokers = [.run(1, at: 2), .run(2, at: 2)] }

    @Test(
        "after a restore, a failover or a copy of the folders, an account is paused until the provider confirms it",
        arguments: [
            RowHome(life: "second"), RowHome(life: "first", takeover: "1"),
            RowHome(life: "first", brokers: [.run(1, at: 2, files: 8)]),
        ])
    mutating func move(to home: RowHome) throws {
        try world.addUser("bob")
        world.home = home
        #expect(try !world.mayAct("ann"))
        try world.signIn("ann")
        // The link is deleted.
        world.home.takeover = nil
        try world.watch()
        #expect(try world.mayAct("ann") && !world.mayAct("bob") && world.notices("doubted").count == 1)
        try world.setActive("bob", true)
        #expect(try world.mayAct("bob"))
    }

    @Test(
        "a membership from before a restore counts only once SCIM or a token names it again", arguments: [true, false])
    mutating func membership(isNamedByToken: Bool) throws {
        try world.addGroup("platform", "ann")
        world.home.life = "second"
        try world.signIn("ann", groups: ["other"])
        #expect(try world.role(of: "ann") == nil && !world.account("ann").isPlatformAdmin)
        let filter = try Comparison.all(in: #"members.value eq "ann""#)
        #expect(try world.rows.directory.groups(matching: filter).isEmpty)
        if isNamedByToken {
            try world.signIn("ann", groups: ["Devs"])
        } else {
            try world.patchGroup("devs", #"{"op":"add","path":"members","value":[{"value":"ann"}]}"#)
        }
        #expect(try world.role(of: "ann") == .developer && world.rows.directory.groups(matching: filter).count == 1)
    }

    @Test(
        "a restart of all brokers and portals pauses nobody, however long it takes", arguments: [true, false],
        [0, 48] as [Int64])
    mutating func restart(hasWitness: Bool, hours: Int64) throws {
        let witness = hasWitness ? try self.witness() : nil
        world.now += hours * 3_600_000
        restartAllBrokers()
        #expect(try !world.mayAct("ann"))
        try world.watch(by: witness)
        #expect(try world.mayAct("ann") && world.role(of: "ann") == .developer && world.notices("doubted").isEmpty)
    }

    @Test("an administrator's report of a rollback pauses the accounts and ends the memberships")
    mutating func reportedRollback() throws {
        let (ann, root) = (try world.account("ann"), world.root)
        #expect(throws: TenancyRefusal.self) {
            try world.decide { draft, _ in try draft.directory.reportRollback(by: ann) }
        }
        try world.decide { draft, _ in try draft.directory.reportRollback(by: root) }
        #expect(try !world.mayAct("ann"))
        try world.signIn("ann")
        #expect(try world.mayAct("ann") && world.role(of: "ann") == nil)
    }

    @Test("the migration ends the notice of a pause that a restart has begun")
    mutating func earlierPause() throws {
        let notice = Notice(
            NoticeType(rawValue: "directory.doubted"), key: "directory/pause", to: .platform, about: "SCIM", text: "",
            path: "/directory")
        try world.decide { draft, _ in try draft.notices.raise(notice) }
        try world.rows.migrate()
        #expect(try world.notices("doubted").isEmpty)
    }

    @Test("a rolling restart pauses nobody, even in the older view of another portal")
    mutating func rollingRestart() throws {
        for index in 0..<2 {
            world.home.brokers[index] = .run(Int32(index + 1), at: 2, files: 8)
            try world.watch()
        }
        world.home.brokers[1] = .run(2, at: 1)
        try world.watch()
        #expect(try world.mayAct("ann"))
    }

    @Test("a portal notices a lost deactivation, even if another one has arrived since")
    mutating func rollback() throws {
        try world.addUser("bob")
        let backup = world.rows
        try world.setActive("ann", false)
        let witness = try witness()
        world.rows = backup
        restartAllBrokers()
        try world.setActive("bob", false)
        try world.watch(by: witness)
        #expect(try !world.mayAct("ann"))
    }

    @Test("rows from before SCIM let only administrators act on a portal that serves it")
    func earlierRows() throws {
        var world = try DirectoryWorld()
        try world.signIn("ann")
        world.rules.exemptFromSCIM = []
        #expect(try !world.mayAct("ann"))
        world.rules.servesSCIM = false
        #expect(try world.mayAct("ann"))
    }
}
