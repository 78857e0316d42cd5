// SPDX-License-Identifier: Apache-2.0

import DirectoryModel
import Tenancy
import TestRows
import Testing
import Text

@Suite("SCIM's requests")
struct SCIMRequestTests {
    private var world: DirectoryWorld

    init() throws {
        world = try DirectoryWorld()
        for id in ["ann", "bob"] { try world.addUser(id, #","externalId":"X-\#(id)""#) }
        try world.addGroup("devs", "ann", "bob")
    }

    /// Sends a PATCH about Ann or her group that has to be refused, and carries out its revocation as the server does.
    private mutating func refuse(_ operations: String, of type: ResourceType) throws {
        #expect(throws: SCIMRefusal.self) {
            if type == .user {
                try world.patchUser("ann", operations)
            } else {
                try world.patchGroup("devs", operations)
            }
        }
        let revocation = Revocation(of: type, in: Array(#"{"Operations":[\#(operations)]}"#.utf8), isWhole: false)
        if type == .user {
            try world.decide { try $0.directory.revoke(revocation, ofUser: "ann", refusedWith: "no", by: $1) }
        } else {
            try world.decide { try $0.directory.revoke(revocation, inGroup: "devs", refusedWith: "no", by: $1) }
        }
    }

    @Test(
        "each provider's form of a deactivation disables the account",
        arguments: [
            #"{"op":"Replace","path":"active","value":"False"}"#, #"{"op":"replace","value":{"active":false}}"#,
            #"{"OP":"Add","Path":"urn:ietf:params:scim:schemas:core:2.0:User:Active","Value":false}"#,
            #"{"op":"Add","path":"addresses[type eq \"work\"].locality","value":"Oslo"},{"op":"remove","path":"active"}"#,
            #"{"op":"Add","path":"urn:acme:extension:2.0:User:tag","value":1},{"op":"Replace","path":"active","value":"False"}"#,
            #"{"op":"replace","value":{"@etag":1,"name":{"nick":"A"},"urn:acme:extension:User:active":true,"active":false}}"#,
            #"{"op":"replace","value":{"urn:ietf:params:scim:schemas:core:2.0:User":{"active":false}}}"#,
            #"{"op":"replace","value":{"userName":"ann","emails":[],"active":false}}"#,
        ])
    mutating func deactivation(operations: String) throws {
        try world.patchUser("ann", operations)
        #expect(try world.account("ann").isDisabled)
    }

    @Test(
        "an operation on a user that is not understood is refused, and the administrators are told once",
        arguments: [
            #"{"op":"replace","path":"active","value":"no"}"#, #"{"op":"replace","path":"active","value":null}"#,
            #"{"op":"replace","path":"active","value":[false]}"#, #"{"op":"replace","path":"active"}"#,
            #"{"op":"replace","path":"active.value","value":false}"#,
            #"{"op":"replace","path":"/active","value":false}"#,
            #"{"op":"move","path":"active","value":false}"#, #"{"op":"replace","value":false}"#, #"{"op":"remove"}"#,
            #"{"op":"replace","path":"urn:acme:User:active","value":false}"#, "",
        ])
    mutating func unclearUserOperation(operations: String) throws {
        try refuse(operations, of: .user)
        let first = try world.notices("refused").map(\.id)
        try refuse(operations, of: .user)
        #expect(try world.mayAct("ann") && first.count == 1 && world.notices("refused").map(\.id) == first)
    }

    @Test(
        "a request that is refused for something else still deactivates",
        arguments: [
            #"{"op":"replace","path":"userName","value":"BOB@pay.example"}"#, #"{"op":"move"}"#,
            #"{"op":"replace","path":"displayName","value":7}"#,
            #"{"op":"add","path":"emails[type co \"w\"]","value":{}}"#,
        ])
    mutating func refusedDeactivation(other: String) throws {
        try refuse(#"\#(other),{"op":"replace","value":{"name.givenName":"A","active":false}}"#, of: .user)
        #expect(try world.account("ann").isDisabled && world.rows.directory.user("ann").profile.isActive == false)
        #expect(try world.notices("refused").isEmpty)
    }

    @Test("a refused request that clearly takes nothing away changes nothing, and raises no notice")
    mutating func harmlessRefusal() throws {
        try refuse(#"{"op":"replace","value":{"userName":"BOB@pay.example","active":true}}"#, of: .user)
        try refuse(#"{"op":"add","path":"members","value":["ann"]}"#, of: .group)
        #expect(try world.mayAct("ann") && world.account("ann").groups == ["devs"] && world.notices("refused").isEmpty)
    }

    @Test(
        "a request that is refused for something else still removes members, and admits none",
        arguments: [
            #"{"op":"replace","value":{"displayName":"ops","members":[{"value":"bob"},{"value":"cat"}]}}"#,
            #"{"op":"move"},{"op":"remove","path":"members[value eq \"ann\"]"}"#,
        ])
    mutating func refusedRemoval(operations: String) throws {
        try world.addUser("cat")
        try world.addGroup("ops")
        try refuse(operations, of: .group)
        #expect(try ["ann", "bob", "cat"].map { try world.account($0).groups } == [nil, ["devs"], nil])
    }

    @Test(
        "each form of removing a member leaves the other",
        arguments: [
            #"{"op":"remove","path":"members[value eq \"ann\"]"}"#,
            #"{"op":"Remove","path":"members","value":[{"$ref":null,"value":"ann"}]}"#,
            #"{"op":"replace","value":{"id":"devs","members":[{"value":"bob","display":"Bob"}]}}"#,
            #"{"op":"remove","path":"members"},{"op":"add","path":"members","value":[{"value":"bob"}]}"#,
            #"{"op":"replace","value":{"description":"x","members":[{"value":"bob"},{"value":"nobody"}]}}"#,
        ])
    mutating func removal(operations: String) throws {
        try world.patchGroup("devs", operations)
        #expect(try ["ann", "bob"].map { try world.account($0).groups } == [nil, ["devs"]])
    }

    @Test(
        "an operation on members that is not understood is refused, and the administrators are told",
        arguments: [
            #"{"op":"remove","path":"members[display eq \"Ann\"]"}"#,
            #"{"op":"remove","path":"members[value co \"a\"]"}"#,
            #"{"op":"remove","path":"members","value":["ann"]}"#, #"{"op":"remove","path":"members","values":[]}"#,
            #"{"op":"remove","path":"urn:acme:Group:members"}"#,
            #"{"op":"remove","path":"members"},{"op":"add","path":"members","value":["bob"]}"#,
        ])
    mutating func refusedMemberOperation(operations: String) throws {
        try refuse(operations, of: .group)
        #expect(try world.account("bob").groups == ["devs"] && world.notices("refused").count == 1)
    }

    @Test("filters ignore the case of names, but not that of an externalId")
    mutating func filters() throws {
        try world.patchUser(
            "ann", #"{"op":"Replace","path":"emails[type eq \"work\"].value","value":"A\"@pay.example"}"#)
        let directory = world.rows.directory
        func users(_ filter: String) throws -> [String] {
            try directory.users(matching: Comparison.all(in: filter)).map(\.id)
        }
        #expect(try users(#"USERNAME Eq "ANN@pay.example""#) == ["ann"])
        #expect(try users(#"emails[type eq "work"].value eq "a\"@pay.example" and externalId eq X-ann"#) == ["ann"])
        #expect(try users(#"externalId eq "x-ann""#) == [])
        #expect(
            try directory.groups(matching: Comparison.all(in: #"id eq "devs" and members[value eq "bob"]"#)).count == 1)
        for filter in [#"userName co "a""#, #"id eq "ann" or id eq "bob""#, #"title eq "x""#, #"id eq "ann"#, "id"] {
            #expect(throws: SCIMRefusal.self) { try users(filter) }
        }
    }

    @Test("a response has only the attributes that were asked for")
    func projection() throws {
        let user = try world.rows.directory.user("ann").resource(at: "")
        let chosen = try Projection(attributes: "ACTIVE,meta.location", excludedAttributes: nil).apply(to: user)
        #expect(chosen.text.hasSuffix(#"User"],"id":"ann","active":true,"meta":{"location":"/Users/ann"}}"#))
    }
}
