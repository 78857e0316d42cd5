// SPDX-License-Identifier: Apache-2.0

import DirectoryModel
import Primitives
import Tenancy
import TestRows
import Testing

@Suite("accounts and groups that the directory manages")
struct DirectoryTests {
    private var world: DirectoryWorld

    init() throws {
        world = try DirectoryWorld()
        try world.addUser("ann", #","externalId":"1""#)
        try world.addGroup("devs", "ann")
        try world.give(.developer, to: "group:devs")
        try world.runUpdate(of: "devs")
    }

    private mutating func setDisabled(_ id: String, _ isDisabled: Bool) throws {
        try world.decide { [root = world.root] draft, _ in
            try draft.accounts.edit("\(id)@pay.example", isDisabled: isDisabled, isPlatformAdmin: nil, by: root)
        }
    }

    private mutating func rename(_ group: String, to name: String) throws {
        try world.patchGroup(group, #"{"op":"replace","path":"displayName","value":"\#(name)"}"#)
    }

    @Test("a last administrator is deactivated, and the team's secrets and its lack of an administrator are reported")
    mutating func lastAdministrator() throws {
        let leaver = try world.account("stranger")
        try world.decide { draft, _ in
            try draft.teamTokens.create("ci", of: "web", as: .admin, days: 1, secretHash: "00", by: leaver)
        }
        try world.decide { draft, _ in
            let application = try draft.applications.application("web.shop", in: "production", for: leaver, as: .admin)
            return try draft.applications.note(.issued(application.additionalKey()), of: application, by: leaver)
        }
        try world.addUser("stranger", #","active":false"#)
        #expect(try !world.mayAct("stranger") && world.rows.find(TeamToken.self, "web.ci")?.isStopped == true)
        #expect(try world.notices("team-orphaned").map(\.about) == ["web"])
        let notices = try world.notices("person-left")
        #expect(notices.map(\.audience) == [.admins(of: "web"), .platform])
        #expect(notices.allSatisfy { $0.text.contains("key 1 of web.shop") })
    }

    @Test("only the directory undoes its deactivation, and it does not undo an administrator's")
    mutating func reactivation() throws {
        try world.setActive("ann", false)
        #expect(throws: TenancyRefusal.self) { try setDisabled("ann", false) }
        for _ in 0..<2 { try world.setActive("ann", true) }
        #expect(try world.mayAct("ann") && world.role(of: "ann") == .developer)
        try setDisabled("ann", true)
        for isActive in [true, false, true] { try world.setActive("ann", isActive) }
        #expect(try !world.mayAct("ann") && world.notices("changed").count == 1)
    }

    @Test("tokens and links do not return with their account", arguments: [false, true])
    mutating func endedCredentials(isByDirectory: Bool) throws {
        let ann = try world.account("ann")
        let links = [
            OneTimeLink(code: "own", for: ann.email, .password, at: ann.createdAt),
            OneTimeLink(code: "made", for: "bob@pay.example", .password, by: ann, at: ann.createdAt),
        ]
        try world.decide { draft, _ in
            for link in links { draft.put(link) }
            _ = try draft.accounts.addToken(id: "t", secretHash: "00", for: ann, label: "", use: .api, expiresAt: nil)
        }
        if isByDirectory { try world.setActive("ann", false) } else { try setDisabled("ann", true) }
        // A portal of an earlier release compares `secretHash`, and enables an account without deleting its tokens.
        let ended = try #require(try world.rows.accounts.token("t"))
        #expect(ended.secretHash != "00" && ended.issuedHash == "00")
        let cause =
            isByDirectory
            ? "the directory has deactivated the account" : "the token ended when its account was disabled"
        #expect(throws: CredentialRefusal(cause)) {
            try world.decide { try $0.accounts.checkMayAct(ann, with: ended, by: $1, at: $0.now) }
        }
        if isByDirectory { try world.setActive("ann", true) } else { try setDisabled("ann", false) }
        #expect(try world.mayAct("ann") && world.rows.accounts.token("t") == nil)
        #expect(try links.allSatisfy { try world.rows.find(OneTimeLink.self, $0.id) == nil })
    }

    @Test("a user who is created again after a deletion inherits nothing")
    mutating func recreation() throws {
        try world.give(.admin, to: "ann@pay.example", in: "web")
        try world.signIn("ann")
        try world.decide { try $0.directory.deleteUser("ann", by: $1) }
        #expect(try !world.mayAct("ann") && world.role(of: "ann") == nil)
        try world.addUser("ann")
        #expect(try world.mayAct("ann") && world.role(of: "ann", in: "web") == nil)
        #expect(try world.account("ann").identity == nil)
    }

    @Test("an account that is taken over gets the directory's groups once its address is proved, and no token's")
    mutating func takeover() throws {
        var viewer = try world.account("viewer")
        viewer.provedAt = nil
        try world.decide { draft, _ in draft.put(viewer) }
        try world.addUser("viewer")
        try world.patchGroup("devs", #"{"op":"add","path":"members","value":[{"value":"viewer"}]}"#)
        #expect(try world.role(of: "viewer") == .viewer)
        try world.addGroup("platform", "ann")
        try world.give(.admin, to: "group:leads")
        #expect(try !world.signIn("viewer", groups: ["platform", "leads"]).isPlatformAdmin)
        #expect(try world.role(of: "viewer") == .developer)
    }

    @Test("a member who leaves a group leaves no working team token behind")
    mutating func teamToken() throws {
        try world.give(.admin, to: "group:devs")
        try world.runUpdate(of: "devs")
        let ann = try world.account("ann")
        let token = try world.decide { draft, _ in
            try draft.teamTokens.create("ci", of: "pay", as: .viewer, days: 1, secretHash: "00", by: ann)
        }
        #expect(try world.rows.role(of: token.account, in: "pay") == .viewer)
        for verb in ["remove", "add"] {
            try world.patchGroup("devs", #"{"op":"\#(verb)","path":"members","value":[{"value":"ann"}]}"#)
            #expect(try world.rows.role(of: token.account, in: "pay") == nil)
        }
    }

    @Test("an unproved account loses the group of its last token when it leaves that group")
    mutating func unprovedLeaver() throws {
        try world.signIn("bob", isProved: false, groups: ["devs"])
        try world.addUser("bob")
        for (verb, role) in [("add", TenantRole.developer), ("remove", nil)] {
            try world.patchGroup("devs", #"{"op":"\#(verb)","path":"members","value":[{"value":"bob"}]}"#)
            #expect(try world.role(of: "bob") == role)
        }
    }

    @Test("a sign-in finds the account by the claim or the present address, and never by an unproved one")
    mutating func matching() throws {
        #expect(throws: TenancyRefusal.self) { try world.signIn("ann", isProved: false) }
        #expect(throws: TenancyRefusal.self) { try world.signIn("ann", externalID: "2") }
        try world.patchUser("ann", #"{"op":"replace","path":"userName","value":"lee@pay.example"}"#)
        #expect(try world.signIn("lee").email == "ann@pay.example")
        try world.addUser("bob", #","externalId":"2""#)
        #expect(try world.signIn("robert", isProved: false, externalID: "2").email == "bob@pay.example")
    }

    @Test("a deactivation reaches the account with the user's id, whatever its address", arguments: [true, false])
    mutating func changedAddress(isSentAtOnce: Bool) throws {
        let id = "5f0c7a52-0d0e-4c0b-9a53-c0ffee000de1"
        world.rules.provider = ("idp", nil)
        let person = ProviderPerson(
            ProviderIdentity(issuer: "idp", subject: "pairwise", claim: .init(name: "oid", value: id)),
            email: "hal@pay.example", name: nil, isVerified: true, groups: .listed([]))
        try world.decide { try $0.accounts.signIn(person, by: $1) }
        try world.addUser("married", isSentAtOnce ? #","externalId":"\#(id)""# : "")
        try world.patchUser("married", #"{"op":"replace","path":"externalId","value":"\#(id)"}"#)
        #expect(try (world.rows.find(Account.self, "married@pay.example") == nil) == isSentAtOnce)
        #expect(try world.mayAct("hal"))
        try world.setActive("married", false)
        #expect(try world.account("hal").isDisabled)
    }

    @Test(
        "without the id, a deactivation reaches an account by any address that the user and a sign-in share",
        arguments: [
            ("married", "hal", "", true), ("hal", "married", "", true), ("hal", "hal", "hal", true),
            ("hal", "hal", "ann", false),
        ])
    mutating func formerAddress(email: String, login: String, alias: String, isReached: Bool) throws {
        try world.signIn("hal")
        var person = ProviderPerson(
            ProviderIdentity(issuer: "idp", subject: "hal"), email: "\(email)@pay.example", name: nil, isVerified: nil,
            groups: .listed([]))
        person.loginName = "\(login)@Pay.example"
        try world.decide { try $0.accounts.signIn(person, by: $1) }
        let emails = #"[{"value":"married@pay.example"},{"value":"\#(alias)@pay.example"}]"#
        try world.addUser("married", #","externalId":"nickname","emails":\#(emails)"#)
        #expect(try world.mayAct("hal"))
        try world.setActive("married", false)
        #expect(try world.account("hal").isDisabled == isReached && !world.account("ann").isDisabled)
    }

    @Test(
        "a long id at the provider finds its user without a setting or an address, and a short one does not",
        arguments: [nil, "eve@pay.example"])
    mutating func matchingByID(email: String?) throws {
        func signIn(as id: String) throws -> Account {
            let person = ProviderPerson(
                ProviderIdentity(issuer: "idp", subject: id), email: email, name: nil, isVerified: false,
                groups: .unknown(cause: "many"))
            return try world.decide { try $0.accounts.signIn(person, by: $1) }
        }
        #expect(throws: TenancyRefusal.self) { try signIn(as: "1") }
        try world.patchUser("ann", #"{"op":"replace","path":"externalId","value":"00u1234567890abcdefg"}"#)
        let account = try signIn(as: "00u1234567890abcdefg")
        #expect(
            try account.email == "ann@pay.example" && account.unknownGroupsCause == nil
                && world.role(of: "ann") == .developer)
    }

    @Test("a user without a name leaves the account's name, and only a new account gets the userName")
    mutating func nameless() throws {
        try world.signIn("bob")
        try world.addUser("bob")
        #expect(try world.account("bob").name == "bob" && world.account("ann").name == "ann@pay.example")
        try world.patchUser("bob", #"{"op":"add","path":"name.givenName","value":"Robert"}"#)
        #expect(try world.account("bob").name == "Robert")
    }

    @Test("the notices of unknown groups end when SCIM has supplied those of everybody")
    mutating func suppliedGroups() throws {
        for id in ["bob", "eve"] {
            let person = ProviderPerson(
                ProviderIdentity(issuer: "idp", subject: id), email: "\(id)@pay.example", name: nil, isVerified: true,
                groups: .unknown(cause: "many"))
            try world.decide { try $0.accounts.signIn(person, by: $1) }
        }
        for (id, remaining) in [("eve", ["bob@pay.example", "bob@pay.example"]), ("bob", [])] {
            try world.addUser(id)
            #expect(try world.rows.all(Notice.self, where: "type", is: "groups.unknown").map(\.about) == remaining)
        }
    }

    @Test("a match proves only an address that the directory gives")
    mutating func claimedAddress() throws {
        world.rules.admins = ["chief@pay.example"]
        try world.signIn("chief", subject: "s", isProved: false)
        let account = try world.signIn("ann", subject: "s", externalID: "1")
        #expect(account.email == "chief@pay.example" && account.provedAt == nil && !account.isPlatformAdmin)
        #expect(throws: TenancyRefusal.self) { try world.signIn("ann", subject: "t", externalID: "1") }
    }

    @Test("a new user does not get the account of an earlier holder of its address")
    mutating func reusedAddress() throws {
        try world.signIn("bob", subject: "first")
        try world.addUser("bob", #","externalId":"2""#)
        #expect(throws: TenancyRefusal.self) { try world.signIn("bob", subject: "second", externalID: "2") }
    }

    @Test("a group answers to its id and its name, and no other group can take that id for its name")
    mutating func objectID() throws {
        let id = "5f0c7a52-0d0e-4c0b-9a53-6f6f1c2a9e01"
        world.rules.adminGroups = [id]
        try world.addUser("eve")
        try world.addGroup("fake", named: id, externalID: "0a9b6a3e-77b1-4f6e-8a3c-2d1e0f9c8b02", "eve")
        try world.addGroup("other", externalID: "devs", "eve")
        try world.patchGroup("devs", #"{"op":"add","path":"externalId","value":"\#(id.uppercased())"}"#)
        try world.give(.viewer, to: "group:\(id)", in: "web")
        try world.runUpdate(of: "devs")
        #expect(try world.role(of: "ann") == .developer && world.role(of: "ann", in: "web") == .viewer)
        #expect(try world.account("ann").isPlatformAdmin)
        #expect(try !world.signIn("eve", groups: [id]).isPlatformAdmin && world.role(of: "eve") == nil)

        try world.decide { draft, _ in try draft.directory.deleteGroup("devs") }
        try world.runUpdate(of: "devs")
        #expect(
            try !world.account("ann").isPlatformAdmin && world.rows.all(GroupRole.self, where: "group", is: id).isEmpty)
    }

    @Test("administrators whom SCIM has not sent can act until it has sent one who can sign in")
    mutating func unsentAdministrator() throws {
        world.rules.exemptFromSCIM = []
        try world.signIn("chief", groups: ["platform"])
        #expect(throws: TenancyRefusal.self) { try world.signIn("bob") }
        try world.addGroup("platform", "ann")
        #expect(try world.mayAct("chief"))
        try world.signIn("ann")
        #expect(try !world.mayAct("chief"))
        try world.setActive("ann", false)
        #expect(throws: TenancyRefusal.self) { try world.signIn("chief", groups: ["platform"]) }
    }

    @Test("a token makes an administrator for an hour, until SCIM has sent a member of that group")
    mutating func unsentGroup() throws {
        try world.signIn("chief", groups: ["platform"])
        try world.addUser("chief")
        let chief = try world.account("chief")
        #expect(chief.isPlatformAdmin)
        world.now = try #require(chief.groupsUntil).rawValue
        #expect(world.now < 3_700_000)
        try world.decide { try $0.accounts.expireGroups(of: chief, by: $1) }
        #expect(try !world.account("chief").isPlatformAdmin)

        try world.addGroup("platform")
        #expect(try world.signIn("chief", groups: ["Platform"]).isPlatformAdmin)
        #expect(try world.notices("changed").contains { $0.isCondition })
        for verb in ["add", "remove"] {
            try world.patchGroup("platform", #"{"op":"\#(verb)","path":"members","value":[{"value":"chief"}]}"#)
        }
        #expect(try !world.account("chief").isPlatformAdmin && !world.notices("changed").contains { $0.isCondition })
    }

    @Test("a team token outlasts the time between the provisioning of its creator and that of the creator's group")
    mutating func teamTokenDuringTakeover() throws {
        try world.give(.admin, to: "group:leads")
        var person = ProviderPerson(
            ProviderIdentity(issuer: "idp", subject: "bob"), email: "bob@pay.example", name: nil, isVerified: true,
            groups: .listed(["leads"]))
        person.refreshToken = "first"
        let bob = try world.decide { try $0.accounts.signIn(person, by: $1) }
        let token = try world.decide { draft, _ in
            try draft.teamTokens.create("ci", of: "pay", as: .viewer, days: 1, secretHash: "00", by: bob)
        }
        try world.addUser("bob")
        try world.addGroup("staff", "bob")
        #expect(try world.rows.role(of: token.account, in: "pay") == nil)
        try world.addGroup("leads", "bob")
        #expect(try world.rows.role(of: token.account, in: "pay") == .viewer)
    }

    @Test("a deactivation reaches the account that a person had under another address")
    mutating func earlierAccount() throws {
        try world.signIn("maiden", subject: "s")
        try world.signIn("maiden", subject: "s", externalID: "1")
        #expect(try world.role(of: "maiden") == .developer && world.role(of: "ann") == nil)
        try world.setActive("ann", false)
        #expect(try !world.mayAct("maiden") && !world.mayAct("ann"))
    }

    @Test("a rename of a group changes no role")
    mutating func renaming() throws {
        try rename("devs", to: "Platform")
        #expect(try world.role(of: "ann") == .developer && !world.account("ann").isPlatformAdmin)
        #expect(throws: TenancyRefusal.self) { try world.give(.viewer, to: "group:platform", in: "web") }
        try world.addUser("bob")
        try world.addGroup("new", named: "devs", "bob")
        #expect(try world.role(of: "bob") == nil && world.notices("changed").count == 2)
        try rename("new", to: "Ops")
        #expect(try world.account("bob").groups == ["ops"])
    }

    @Test("a deleted group leaves no role for its members or for a namesake")
    mutating func deletion() throws {
        try world.decide { draft, _ in try draft.directory.deleteGroup("devs") }
        #expect(throws: SCIMRefusal.self) { try world.addGroup("new", named: "devs") }
        try world.runUpdate(of: "devs")
        try world.addGroup("new", named: "devs", "ann")
        #expect(try world.role(of: "ann") == nil)
        #expect(try world.notices("changed").map(\.audience) == [.team("pay")])
    }

    @Test("an account that the directory has not sent can neither act nor sign in, unless it is exempt")
    mutating func unsent() throws {
        try world.signIn("maiden")
        world.rules.exemptFromSCIM = ["Guest@pay.example"]
        for servesSCIM in [true, false] {
            world.rules.servesSCIM = servesSCIM
            #expect(try world.mayAct("ann") && !world.mayAct("maiden"))
            for id in ["maiden", "new"] { #expect(throws: TenancyRefusal.self) { try world.signIn(id) } }
            if servesSCIM { #expect(throws: TenancyRefusal.self) { try world.signIn("guest", isProved: false) } }
            try world.signIn("guest")
            #expect(try world.mayAct("guest"))
        }
    }

    @Test("a deactivation holds if it comes before the first sign-in, and if an emergency link enables the account")
    mutating func earlyDeactivation() throws {
        try world.setActive("ann", false)
        var account = try world.signIn("another", externalID: "1")
        #expect(account.email == "ann@pay.example" && account.isDisabled)
        account.isDisabled = false
        try world.decide { draft, _ in draft.put(account) }
        #expect(try !world.mayAct("ann"))
    }

    @Test("groups end when SCIM has been off for as long as a token's groups count")
    mutating func windUp() throws {
        world.now += 3_700_000
        world.rules.servesSCIM = false
        try world.watch()
        let user = try world.rows.directory.user("ann")
        for (days, role) in [(13, TenantRole.developer), (1, nil)] {
            world.now += Int64(days) * 86_400_000
            try world.decide { try $0.directory.windUp(users: [user], groups: [], by: $1) }
            #expect(try world.role(of: "ann") == role)
        }
        #expect(try world.account("ann").directoryGroups == nil)
    }
}
