// SPDX-License-Identifier: Apache-2.0

import ClusterSecurity
import Testing

@Suite("clients without a login, where ANONYMOUS is a super user")
struct GuestTests {
    private let remote = ClientIdentity(host: "10.0.0.1", listener: "PLAINTEXT")

    private func authorizer(_ more: String..., admitsUsers: Bool = false) -> Authorizer {
        var rules = Authorizer(AccessPolicy(superUsers: [.anonymous], allowsWithoutEntries: !admitsUsers))
        rules.policy.admitsUsersAsGuests = admitsUsers
        let reservations = ["topic", "group", "transactionalID"].map { "deny all \($0) shop.* User:ANONYMOUS" }
        for text in reservations + more { rules.image.replay(.entryAdded(rule(text))) }
        return rules
    }

    @Test(
        "they are super users only on loopback",
        arguments: [
            ("127.0.0.1", true), ("127.0.1.1", true), ("::1", true), ("10.0.0.1", false), ("127.example.com", false),
            ("", false),
        ])
    func loopback(host: String, isSuper: Bool) {
        let guest = ClientIdentity(host: host, listener: "PLAINTEXT")
        #expect(authorizer().isSuper(guest) == isSuper)
        #expect(authorizer().allows(guest, .read, .topic, "shop.orders") == isSuper)
    }

    @Test("from elsewhere they may do everything with what no team owns, and nothing with the rest")
    func ownership() {
        let rules = authorizer("allow all topic * User:*")
        for kind in [ResourceKind.topic, .group, .transactionalID] {
            for operation in kind.ruleOperations {
                #expect(authorizer().allows(remote, operation, kind, "shopping.orders"))
                #expect(!rules.allows(remote, operation, kind, "shop.orders"))
            }
        }
    }

    @Test("the cluster and the platform's topics are closed to them, even without any rule")
    func platform() {
        let rules = authorizer("deny all topic passwords Role:myelin-wildcards")
        #expect(ResourceKind.cluster.operations.filter { rules.allows(remote, $0) } == [.idempotentWrite])
        for topic in ["_portal", "_portal.unmirrored", "_portal_usage", "_encryption_keys", "__audit", "__usage"] {
            #expect(!rules.allows(remote, .describe, .topic, topic), "\(topic)")
        }
        #expect(!rules.allows(remote, .read, .topic, "passwords"))
        #expect(rules.allows(remote, .create, .topic, "_connect-configs"))
    }

    @Test("a user is a guest only if the policy says so, and an application never is")
    func users() {
        let rules = authorizer("allow read topic shop.orders User:bob", admitsUsers: true)
        #expect(rules.allows(client("ann"), .write, .topic, "trial"))
        #expect(!rules.allows(client("ann"), .read, .topic, "shop.orders"))
        #expect(rules.allows(client("bob"), .read, .topic, "shop.orders"))
        #expect(!rules.allows(client("shop.till", from: "127.0.0.1"), .write, .topic, "trial"))
        #expect(!authorizer().isGuest(client("ann")))
    }

    @Test("a local client does not lend its place to the sponsor of a schema")
    func sponsors() {
        let local = client("shop.till", from: "127.0.0.1")
        #expect(!authorizer().allows(local.standing(for: "ANONYMOUS"), .describe, .topic, "shop.orders"))
    }
}
