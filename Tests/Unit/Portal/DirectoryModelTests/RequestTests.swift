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

    @Test(
        "each provider's form of a deactivation disables the account",
        arguments: [
            #"{"op":"Replace","path":"active","value":"False"}"#, #"{"op":"replace","value":{"active":false}}"#,
            #"{"OP":"Add","Path":"urn:ietf:params:scim:schemas:core:2.0:User:Active","Value":false}"#,
            #"{"op":"Add","path":"addresses[type eq \"work\"].locality","value":"Oslo"},{"op":"remove","path":"active"}"#,
        ])
    mutating func deactivation(operations: String) throws {
        try world.patchUser("ann", operations)
        #expect(try world.account("ann").isDisabled)
    }

    @Test(
        "an operation on a user that is not understood is refused",
        arguments: [
            #"{"op":"replace","path":"active","value":"no"}"#, #"{"op":"replace","path":"active","value":null}"#,
            #"{"op":"replace","path":"active","value":[false]}"#, #"{"op":"replace","path":"active"}"#,
            #"{"op":"replace","path":"active.value","value":false}"#, #"{"op":"replace","value":{"activ":false}}"#,
            #"{"op":"move","path":"active","value":false}"#, #"{"op":"replace","value":false}"#, #"{"op":"remove"}"#,
            #"{"op":"replace","path":"urn:acme:User:active","value":false}"#, "",
            #"{"op":"replace","path":"userName","value":"BOB@pay.example"}"#,
        ])
    mutating func refusedUserOperation(operations: String) throws {
        #expect(throws: SCIMRefusal.self) { try world.patchUser("ann", operations) }
    }

    @Test(
        "each form of removing a member leaves the other",
        arguments: [
            #"{"op":"remove","path":"members[value eq \"ann\"]"}"#,
            #"{"op":"Remove","path":"members","value":[{"$ref":null,"value":"ann"}]}"#,
            #"{"op":"replace","value":{"id":"devs","members":[{"value":"bob","display":"Bob"}]}}"#,
            #"{"op":"remove","path":"members"},{"op":"add","path":"members","value":[{"value":"bob"}]}"#,
        ])
    mutating func removal(operations: String) throws {
        try world.patchGroup("devs", operations)
        #expect(try ["ann", "bob"].map { try world.account($0).groups } == [nil, ["devs"]])
    }

    @Test(
        "an operation on members that is not understood is refused",
        arguments: [
            #"{"op":"remove","path":"members[display eq \"Ann\"]"}"#,
            #"{"op":"remove","path":"members[value co \"a\"]"}"#,
            #"{"op":"remove","path":"members","value":["ann"]}"#, #"{"op":"remove","path":"members","values":[]}"#,
            #"{"op":"remove","path":"member"}"#, #"{"op":"add","path":"members","value":[{"value":"nobody"}]}"#,
        ])
    mutating func refusedMemberOperation(operations: String) throws {
        #expect(throws: SCIMRefusal.self) { try world.patchGroup("devs", operations) }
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
