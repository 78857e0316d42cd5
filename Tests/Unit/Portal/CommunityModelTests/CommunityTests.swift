// SPDX-License-Identifier: Apache-2.0

import CommunityModel
import Foundation
import Primitives
import Tenancy
import TestRows
import Testing

@Suite("posts, replies and following")
struct CommunityTests {
    private typealias Person = TenancyWorld.Person
    private static let product = Reference(.product, "pay.sales")
    private static let topic = Reference(.topic, "pay.orders", in: "production")

    /// `pay` has the draft `pay.sales`, which its developer owns.
    private struct Forum {
        var world: TenancyWorld
        var now: Int64 = 2_000

        init() throws {
            world = try TenancyWorld(features: [CommunityRules()])
            try createProduct()
        }

        @discardableResult
        mutating func act<Answer>(as person: Person, _ body: (inout Draft, Account) throws -> Answer) throws
            -> Answer
        {
            let account = try world.account(person)
            now += 1
            return try world.rows.decide(at: now) { try body(&$0, account) }
        }

        mutating func createProduct() throws {
            var edit = ProductEdit()
            edit.topics = ["pay.orders", "pay.refunds"]
            try act(as: .developer) { try $0.products.create("sales", of: "pay", in: "production", edit, by: $1) }
        }

        mutating func publish() throws {
            try act(as: .developer) {
                try $0.products.publish($0.products.product("pay.sales", for: $1), lacking: [], by: $1)
            }
        }

        mutating func post(_ kind: Post.Kind = .question, about thing: Reference? = nil, by person: Person) throws {
            try act(as: person) {
                try $0.community.createPost(id: "p", kind, PostEdit(title: "Why", body: "So"), about: thing, by: $1)
            }
        }

        mutating func reply(_ id: String, by person: Person) throws {
            try act(as: person) { try $0.community.reply(id: id, to: "p", body: "Because", by: $1) }
        }

        func readers() throws -> [Person] {
            let post = try #require(try world.rows.find(Post.self, "p"))
            return try Person.allCases.filter { try world.rows.community.sees(post, world.account($0)) }
        }

        func told(_ type: NoticeType) throws -> [Person] {
            try Person.allCases.filter {
                try world.rows.notices.list(for: world.account($0), at: Timestamp(now)).contains { $0.type == type }
            }
        }
    }

    @Test("a post about a draft is for its team until the product is published")
    func drafts() throws {
        var forum = try Forum()
        #expect(throws: TenancyRefusal.notFound("product", name: "pay.sales")) {
            try forum.post(about: Self.product, by: .stranger)
        }
        try forum.post(about: Self.product, by: .viewer)
        #expect(try forum.readers() == [.viewer, .developer, .admin, .platformAdmin])
        try forum.publish()
        #expect(try forum.readers() == Person.allCases)
    }

    @Test("a later product of its name does not bring a post about a deleted draft to light")
    func namesake() throws {
        var forum = try Forum()
        try forum.post(about: Self.product, by: .viewer)
        try forum.act(as: .developer) { try $0.products.delete("pay.sales", by: $1) }
        try forum.createProduct()
        try forum.publish()
        #expect(try forum.readers() == [.platformAdmin])
    }

    @Test("a follower who has left the team hears nothing of its draft")
    func formerMember() throws {
        var forum = try Forum()
        try forum.act(as: .viewer) { try $0.community.setFollowing(true, Self.product, for: $1) }
        try forum.post(.story, about: Self.product, by: .developer)
        #expect(try forum.told(.posted) == [.viewer])
        try forum.act(as: .admin) { try $0.members.setRole(nil, of: Person.viewer.email, in: "pay", by: $1) }
        #expect(try forum.told(.posted) == [])
    }

    @Test("a follower gets a mail, but not after unfollowing, and not of a post that was hidden meanwhile")
    func mailToFollowers() throws {
        var forum = try Forum()
        for person in Person.allCases {
            try forum.act(as: person) { draft, account in
                var proved = account
                proved.provedAt = draft.now
                draft.put(proved)
            }
        }
        for person in [Person.stranger, .viewer, .developer] {
            try forum.act(as: person) { try $0.community.setFollowing(true, Self.topic, for: $1) }
        }
        try forum.post(.story, about: Self.topic, by: .developer)
        let notice = try #require(try forum.world.rows.all(Notice.self, where: "key", is: "post.written/p").first)
        func mailed() throws -> [Person] {
            try Person.allCases.filter { try forum.world.rows.deliveries.mails(notice, to: $0.email) }
        }
        let key = try #require(try forum.world.rows.find(Post.self, "p")?.about?.key)
        #expect(try forum.world.rows.notices.followers(of: key) == [Person.developer, .stranger, .viewer].map(\.email))
        #expect(try mailed() == [.stranger, .viewer])
        try forum.act(as: .viewer) { try $0.community.setFollowing(false, Self.topic, for: $1) }
        #expect(try mailed() == [.stranger])
        try forum.act(as: .platformAdmin) { try $0.community.moderatePost("p", isPinned: nil, isHidden: true, by: $1) }
        #expect(try mailed() == [])
    }

    @Test("a question reaches the owners, a reply the asker and earlier repliers, and nobody hears of their own")
    func notices() throws {
        var forum = try Forum()
        try forum.publish()
        try forum.post(about: Self.product, by: .stranger)
        #expect(try forum.told(.questionAsked) == [.viewer, .developer, .admin, .platformAdmin])
        try forum.reply("r1", by: .developer)
        #expect(try forum.told(.replied) == [.stranger])
        try forum.reply("r2", by: .admin)
        #expect(try forum.told(.replied) == [.stranger, .developer])
        try forum.act(as: .stranger) { try $0.community.accept("r1", for: "p", by: $1) }
        try forum.act(as: .stranger) { try $0.community.accept("r2", for: "p", by: $1) }
        #expect(try forum.told(.answerAccepted) == [.admin])
    }

    @Test("only the owning team announces, to the users of all the product's topics")
    func announcements() throws {
        var forum = try Forum()
        try forum.publish()
        for person in [Person.stranger, .viewer] {
            #expect(throws: TenancyRefusal.self) { try forum.post(.announcement, about: Self.product, by: person) }
        }
        try forum.post(.announcement, about: Self.product, by: .developer)
        let notice = try #require(try forum.world.rows.all(Notice.self, where: "audience", is: "users").first)
        #expect(try forum.world.rows.notices.tenantsUsing(topicOf: notice, observed: []) == ["web"])
    }

    @Test("an announcement stays the team's when its author leaves")
    func formerAnnouncer() throws {
        var forum = try Forum()
        try forum.post(.announcement, about: Self.topic, by: .developer)
        try forum.act(as: .developer) { try $0.community.editPost("p", PostEdit(title: "It stays"), by: $1) }
        try forum.act(as: .admin) { try $0.members.setRole(nil, of: Person.developer.email, in: "pay", by: $1) }
        #expect(throws: TenancyRefusal.forbidden(needs: "the role 'developer' in the tenant that owns pay.orders")) {
            try forum.act(as: .developer) { try $0.community.editPost("p", PostEdit(title: "It ends"), by: $1) }
        }
        for person in [Person.developer, .viewer, .stranger] {
            #expect(throws: TenancyRefusal.self) {
                try forum.act(as: person) { try $0.community.deletePost("p", by: $1) }
            }
        }
        try forum.act(as: .admin) { try $0.community.deletePost("p", by: $1) }
        #expect(try forum.world.rows.find(Post.self, "p") == nil)
    }

    @Test("a hidden post takes its notices along, and its author is told")
    func hiding() throws {
        var forum = try Forum()
        try forum.post(about: Self.topic, by: .stranger)
        #expect(throws: TenancyRefusal.forbidden(needs: "a platform administrator")) {
            try forum.act(as: .admin) { try $0.community.moderatePost("p", isPinned: nil, isHidden: true, by: $1) }
        }
        try forum.act(as: .platformAdmin) { try $0.community.moderatePost("p", isPinned: nil, isHidden: true, by: $1) }
        #expect(try forum.readers() == [.stranger, .platformAdmin])
        #expect(try forum.told(.questionAsked) == [.platformAdmin] && forum.told(.postHidden) == [.stranger])
    }

    @Test("a question is open again when its accepted answer is deleted")
    func answers() throws {
        var forum = try Forum()
        try forum.post(by: .stranger)
        try forum.reply("r", by: .viewer)
        #expect(throws: TenancyRefusal.forbidden(needs: "the author of the post")) {
            try forum.act(as: .viewer) { try $0.community.accept("r", for: "p", by: $1) }
        }
        #expect(try forum.act(as: .stranger) { try $0.community.accept("r", for: "p", by: $1) }.state == .answered)
        try forum.act(as: .viewer) { try $0.community.deleteReply("r", to: "p", by: $1) }
        let post = try #require(try forum.world.rows.find(Post.self, "p"))
        #expect(post.state == .open && post.accepted == nil && post.replyCount == 0)
    }

    @Test("a later account with the author's address inherits neither posts nor follows")
    func laterAccount() throws {
        var forum = try Forum()
        try forum.post(by: .viewer)
        try forum.act(as: .viewer) { try $0.community.setFollowing(true, Self.topic, for: $1) }
        try forum.act(as: .viewer) { try $0.accounts.delete($1.email, by: $1) }
        try forum.act(as: .admin) { draft, _ in
            try draft.accounts.register(name: "Another", email: Person.viewer.email, passwordHash: nil, admins: [])
        }
        #expect(throws: TenancyRefusal.forbidden(needs: "the author of the post")) {
            try forum.act(as: .viewer) { try $0.community.editPost("p", PostEdit(title: "Mine"), by: $1) }
        }
        try forum.reply("r", by: .admin)
        #expect(
            try forum.told(.replied) == []
                && forum.world.rows.community.followed(by: forum.world.account(.viewer)).isEmpty)
    }

    @Test("the audience of followers is stored in a form that an earlier release reads")
    func storedAudience() {
        let audience = Audience.followers(of: Self.topic.key)
        #expect(audience.rawValue.hasPrefix("account:") && Audience(rawValue: audience.rawValue) == audience)
    }

    @Test("a stored notice names its post in the field 'post'")
    func storedSource() throws {
        let stored = Data(#"{"post":"p","actor":"ann@pay.example"}"#.utf8)
        let source = try JSONDecoder().decode(Notice.Source.self, from: stored)
        #expect(source == Notice.Source(id: "p", actor: "ann@pay.example"))
    }
}
