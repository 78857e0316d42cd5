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

    private func witness(isUnbroken: Bool = true) throws -> DirectoryState.Witness {
        DirectoryState.Witness(mark: try #require(try world.rows.directory.state()).mark, isUnbroken: isUnbroken)
    }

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
        world.home.life = "second"
        try world.signIn("ann", groups: ["platform"])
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
        "a restart of all brokers counts as a restore, unless a portal has run all along or has a recent file",
        arguments: [
            (true, 0, true, true), (false, 0, false, true), (false, 2, false, false), (nil, 0, false, false),
        ] as [(Bool?, Int64, Bool, Bool)])
    mutating func restart(isUnbroken: Bool?, hours: Int64, mayAct: Bool, keepsRole: Bool) throws {
        let witness = try isUnbroken.map { try self.witness(isUnbroken: $0) }
        world.now += hours * 3_600_000
        restartAllBrokers()
        #expect(try !world.mayAct("ann"))
        try world.watch(by: witness)
        #expect(try world.mayAct("ann") == mayAct && world.notices("doubted").isEmpty == mayAct)
        try world.signIn("ann")
        #expect(try world.mayAct("ann") && (world.role(of: "ann") != nil) == keepsRole)
    }

    @Test("a leaver stays out after a rollback of all disks", arguments: [true, false])
    mutating func rollbackOfAllDisks(hasMemory: Bool) throws {
        let (snapshot, witness) = (world.rows, try witness(isUnbroken: hasMemory))
        try world.setActive("ann", false)
        world.rows = snapshot
        if hasMemory { world.now += 11 * 60_000 } else { restartAllBrokers() }
        try world.watch(by: witness)
        #expect(try !world.mayAct("ann"))
    }

    @Test("only an administrator ends a pause, and that does not confirm the accounts of an earlier epoch")
    mutating func endOfPause() throws {
        try world.addUser("bob")
        world.home.life = "second"
        let ann = try world.signIn("ann")
        restartAllBrokers()
        try world.watch(by: try witness(isUnbroken: false))
        #expect(throws: TenancyRefusal.self) {
            try world.decide { draft, _ in try draft.directory.endPause(wasRolledBack: false, by: ann) }
        }
        #expect(try !world.mayAct("ann"))
        try world.decide { [root = world.root] draft, _ in try draft.directory.endPause(wasRolledBack: false, by: root)
        }
        #expect(try world.mayAct("ann") && !world.mayAct("bob"))
    }

    @Test("a reported rollback ends the memberships, and resuming after a later restart does not undo it")
    mutating func reportedRollback() throws {
        for (start, wasRolledBack) in [(2, true), (3, false)] as [(Int64, Bool)] {
            world.home.brokers = [.run(1, at: start)]
            try world.watch(by: try witness(isUnbroken: false))
            try world.decide { [root = world.root] draft, _ in
                try draft.directory.endPause(wasRolledBack: wasRolledBack, by: root)
            }
        }
        #expect(try !world.mayAct("ann"))
        try world.signIn("ann")
        #expect(try world.mayAct("ann") && world.role(of: "ann") == nil)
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

    @Test("rows from before SCIM let nobody act on a portal that serves it")
    func earlierRows() throws {
        var world = try DirectoryWorld()
        try world.signIn("ann")
        world.rules.exemptFromSCIM = []
        #expect(try !world.mayAct("ann"))
        world.rules.servesSCIM = false
        #expect(try world.mayAct("ann"))
    }
}
