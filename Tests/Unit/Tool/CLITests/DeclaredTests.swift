// SPDX-License-Identifier: Apache-2.0

import CommandLineTool
import Foundation
import Testing

@Suite("declared state", .serialized, .timeLimit(.minutes(5)))
struct DeclaredTests {
    private func plan(_ file: String, _ options: [String] = []) async throws -> ToolRun {
        var run: ToolRun?
        try await ScriptedPortal.with { portal in
            run = await portal.myelin(["plan", "-f", "-"] + options, input: file)
            #expect(portal.calls.isEmpty)
        }
        return try #require(run)
    }

    @Test(
        "a file says the same however it was saved",
        arguments: [
            "topics:\n- name: pay.orders\n  partitions: 6\n  settings:\n    retention.ms: 7d\n",
            "\u{feff}# ours\r\n\r\nTopics:\r\n  - Name: 'pay.orders'\r\n    PARTITIONS: \"6\"\r\n    settings: {Retention.ms: 604800000}\r\n",
            "---\n---\ntopics: [{name: pay.orders, partitions: 6, settings: {retention.ms: 168h}}]\n---\n# nothing\n",
            "topics:\n- pay.orders\n", "topics:\n- name: pay.orders\n  description: >\n    Orders\n", "# nothing\n", "",
            "tenants:\n- {name: pay, members: {ANN@example.com: Developer, bob@example.com: admin}}\n",
            "topics:\n- name: pay.orders\n  settings: &kept {retention.ms: 7d}\n  <<: {partitions: 6}\n",
            "access:\n- {application: pay.x, topic: a.b, purpose: y, expires: 2001-12-31}\n",
        ])
    func forms(file: String) async throws {
        let run = try await plan(file)
        #expect(run.status == .success, "\(run.errors)")
        #expect(run.output == "nothing to do\n")
    }

    @Test("what differs is shown, and is status 3")
    func differences() async throws {
        let run = try await plan(
            """
            topics:
            - name: pay.orders
              partitions: 12
              settings: {retention.ms: null, cleanup.policy: [compact, delete]}
            applications: [pay.yes, pay.null]
            """, ["--undeclared"])
        #expect(run.status == .changes, "\(run.errors)")
        #expect(
            run.output == """
                + application pay.yes
                    gets its key by: myelin app rotate pay.yes
                + application pay.null
                    gets its key by: myelin app rotate pay.null
                ~ topic pay.orders
                    partitions      6 → 12
                    retention.ms    604800000 (7d 00h) → unset
                    cleanup.policy  compact,delete
                3 changes; nothing is done yet
                  in no file: member ann@example.com of pay
                  in no file: member bob@example.com of pay
                  in no file: application pay.drifted

                """)
    }

    @Test(
        "what is wrong in a file is told with its line, and is status 2",
        arguments: [
            (
                "topics:\n- name: pay.a\n  partitons: 3\n",
                ":3: 'partitons' is not a field of a topic; did you mean 'partitions'?"
            ),
            ("topics:\n- name: pay.a\n  partitions: many\n", ":3: 'partitions' has to be a whole number"),
            ("topics:\n- name: pay.a\n  partitions: 3\n  partitions: 4\n", "'partitions' stands here twice"),
            ("topics:\n- name: pay.a\n- name: pay.a\n", ":3: topic 'pay.a' is declared already"),
            ("topics:\n- name: pay.a\n  settings:\n    retention.ms: long\n", ":4: retention.ms: 'long' is not"),
            ("topics:\n  name: pay.a\n", ":1: 'topics' has to be a list"),
            ("topics:\n- name:\u{a0}pay.a\n  partitions: 3\n", "Line 2 has a no-break space"),
            ("topics:\n- orders\n", "whose topic 'orders' is"),
            ("topics:\n\t- pay.a\n", ":2: this is not valid YAML"), ("applications: [billing]\n", "lacks its tenant"),
            ("tenants:\n- {name: pay, members: {a@b.c: boss}}\n", "one of viewer, developer, admin, not 'boss'"),
            (
                "tenants:\n- name: pay\n  members:\n    a@b.c: admin\n    A@b.c: viewer\n",
                ":5: member 'a@b.c' is declared"
            ),
            ("topics:\n- {name: pay.a, settings: {retention.ms: 1, Retention.ms: 2}}\n", "'retention.ms' is declared"),
            (
                "topics:\n- {name: pay.a, settings: {cleanup.policy: []}}\n",
                ":2: cleanup.policy cannot be set to nothing"
            ),
            ("applications:\n- {name: pay.ab, program: spark}\n", ":2: 'program' has to be one of client, "),
            ("access:\n- {application: pay.x, topic: shop.y}\n", ":2: an access lacks 'purpose'"),
            ("topics:\n- {name: pay.a, schemas: {values: a.avsc}}\n", "did you mean 'value'?"),
            ("topics:\n- {name: pay.a, schemas: {key: {format: avro}}}\n", "either 'file' or 'text'"),
            ("topics:\n- {name: pay.a, schemas: {key: {text: '{}'}}}\n", "nothing tells the format"),
            ("topics:\n- {name: pay.a, schemas: {key: {text: {type: int}}}}\n", "Write 'text: |'"),
            ("topics:\n- {name: pay.a, schemas: {key: '\"int\"'}}\n", "not the name of a file"),
            ("topics:\n- {name: pay.a, schemas: {key: {text: '\"integer\"'}}}\n", ":2: the schema is not valid Avro"),
        ])
    func mistakes(file: String, message: String) async throws {
        let run = try await plan(file)
        #expect(run.status == .usage)
        #expect(run.errors.hasPrefix("myelin: standard input:"))
        #expect(run.errors.contains(message), "\(run.errors)")
    }

    @Test(
        "what cannot be is refused before anything is changed",
        arguments: [
            ("topics: [{name: pay.orders, partitions: 3}]", "has 6 partitions, and their number never falls"),
            ("topics: [{name: packages, owner: pay}]", "the cluster has no topic 'packages'"),
            ("applications: [pay.order_service]", "application pay.order_service: 'name' has to have"),
            ("tenants: [sales, data.team]", "tenant data.team: 'name' has to have"),
            ("tenants: [{name: sales, contact: \"a\\tb\"}]", "'contact' has line breaks or control characters"),
            (
                "tenants: [{name: sales, members: {bob: viewer}}]",
                "member bob of sales: 'email' is not an email address"
            ),
            ("tenants: [{name: sales, members: {ann@example.com: viewer}}]", "'sales' would have no administrator"),
            (
                "{tenants: [ab], applications: [ab.cd], access: [{application: ab.cd, topic: pay.orders, purpose: ' '}]}",
                "'purpose' is missing"
            ),
            ("topics: [shop.carts]", "there is no tenant 'shop' that you belong to"),
            ("topics: [{name: pay.orders, owner: shop}]", "only an administrator of the platform"),
            (
                "tenants: [{name: pay, contact: x}]",
                "needs the role 'admin' in tenant 'pay', where yours is 'developer'"
            ),
            ("access: [{application: pay.x, topic: pay.orders, purpose: y}]", "there is no application 'pay.x'"),
            (
                "{applications: [pay.xy], access: [{application: pay.xy, topic: pay.orders, purpose: y}]}",
                "needs no access"
            ),
            (
                "{applications: [pay.xy], access: [{application: pay.xy, topic: a.b, purpose: y}]}",
                "there is no topic 'a.b'"
            ),
        ])
    func impossible(file: String, message: String) async throws {
        try await ScriptedPortal.with { portal in
            let run = await portal.myelin(["apply", "-f", "-"], input: "{applications: [pay.first]}\n---\n\(file)\n")
            #expect(run.status == .failure)
            #expect(run.errors.contains(message), "\(run.errors)")
            #expect(portal.calls.isEmpty)
        }
    }

    @Test(
        "all faulty entries are named at once",
        arguments: [
            "topic: []\napplications: [billing]\ntopics: [orders]\n",
            "applications: [pay.a_b]\ntopics: [shop.carts]\naccess: [{application: pay.x, topic: a.b, purpose: y}]\n",
        ])
    func allFaults(file: String) async throws {
        let run = try await plan(file)
        for line in 1...3 { #expect(run.errors.contains("myelin: standard input:\(line): "), "\(run.errors)") }
    }

    @Test("a schema waits with its topic for an approval")
    func schemaOfRequestedTopic() async throws {
        let run = try await plan(#"topics: [{name: pay.big, schemas: {key: {text: '"int"'}}}]"#)
        #expect(run.output.contains("… key schema of pay.big\n    waits until topic pay.big"), "\(run.errors)")
    }

    @Test("each change is one call, and a topic outside the guardrails is asked for")
    func apply() async throws {
        try await ScriptedPortal.with { portal in
            let file =
                "topics: [{name: pay.big, partitions: 50, maskedFields: [email]}, {name: pay.orders, description: All}]"
            let run = await portal.myelin(["apply", "-f", "-", "--environment", "production"], input: file)
            #expect(run.status == .success, "\(run.errors)")
            #expect(run.output.contains("? topic pay.big\n"))
            #expect(run.output.contains("'partitions' has to be at most 12"))
            #expect(run.output.hasSuffix("2 changes made\n"))
            #expect(
                portal.calls == [
                    .init(
                        what: "POST tenants/pay/topics",
                        body:
                            #"{"environment": "production", "maskedFields": ["email"], "name": "pay.big", "partitions": 50}"#
                    ),
                    .init(what: "PATCH topics/pay.orders", body: #"{"description": "All"}"#),
                ])
        }
    }

    @Test("an administrator steps down last, and access waits for a topic that has to be approved")
    func order() async throws {
        let run = try await plan(
            """
            tenants: [{name: sales, members: {ann@example.com: viewer, "Group: Leads": admin}}]
            applications: [sales.daily]
            topics: [pay.big]
            access: [{application: sales.daily, topic: pay.big, purpose: Sums}]
            """)
        #expect(
            run.output.split(separator: "\n").filter { !$0.hasPrefix(" ") } == [
                "+ tenant sales", "+ member group:leads of sales", "+ application sales.daily", "? topic pay.big",
                "… access of sales.daily to pay.big: read", "~ member ann@example.com of sales",
                "5 changes; nothing is done yet",
            ], "\(run.errors)")
    }

    @Test("access rules that differ from what the portal wants are shown, and repaired")
    func drift() async throws {
        try await ScriptedPortal.with { portal in
            let run = await portal.myelin(["apply", "-f", "-"], input: "applications: [pay.drifted]")
            #expect(
                run.output == "~ access rules of pay.drifted\n    add: allow read on topic a.b\n1 change made\n",
                "\(run.errors)")
            #expect(portal.calls.map(\.what) == ["POST tenants/pay/access-rules/repair"])
        }
    }

    @Test("all YAML files of a folder count together")
    func folder() async throws {
        let folder = FileManager.default.temporaryDirectory.appending(path: "myelin-declared-\(UUID().uuidString)")
        defer { try? FileManager.default.removeItem(at: folder) }
        let below = folder.appending(path: "teams")
        try FileManager.default.createDirectory(at: below, withIntermediateDirectories: true)
        for (path, text) in [
            ("a.yaml", "applications: [pay.one]"), ("teams/b.YML", "applications: [pay.two]"),
            ("notes.txt", "no: [yaml"),
        ] {
            try Data(text.utf8).write(to: folder.appending(path: path))
        }
        try await ScriptedPortal.with { portal in
            let run = await portal.myelin(["plan", "-f", folder.path, "--output", "json"])
            #expect(run.status == .changes, "\(run.errors)")
            let subjects = (run.json?["changes"] as? [NSDictionary])?.compactMap { $0["subject"] as? String }
            #expect(subjects == ["application pay.one", "application pay.two"])
        }
    }
}
