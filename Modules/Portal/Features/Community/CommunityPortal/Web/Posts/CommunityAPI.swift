// SPDX-License-Identifier: Apache-2.0

internal import CommunityModel
internal import PortalAPI
internal import PortalService
internal import PortalWeb
internal import Tenancy

struct CommunityAPI: SubjectAPI {
    let service: SelfService

    @RouteList var routes: [Route] {
        Route(CommunityEndpoints.posts, use: posts)
            .offered(on: CommunityPath.page, by: "post list")
        Route(CommunityEndpoints.createPost) { call, new in
            let edit = PostEdit(title: new.title, body: new.body, startsAt: new.startsAt?.timestamp, place: new.place)
            let about = try new.about.map { try service.community.reference($0.kind, $0.name, in: $0.environment) }
            let entry = try await service.community.createPost(new.kind, edit, about: about, by: call.account)
            return Created(PostView(entry.post, by: entry.author, replies: []))
        }
        .offered(on: CommunityPath.newPost, by: "post create")
        Route(CommunityEndpoints.post, use: post)
            .offered(on: CommunityPath.post(":post"), by: "post show")
        Route(CommunityEndpoints.editPost) { call, new in
            let edit = PostEdit(title: new.title, body: new.body, startsAt: new.startsAt?.timestamp, place: new.place)
            try await service.community.editPost(call.path("post"), edit, by: call.account)
            return try await post(call)
        }
        .offered(on: CommunityPath.post(":post", "edit"), by: "post edit")
        Route(CommunityEndpoints.deletePost) { call in
            try await service.community.deletePost(call.path("post"), by: call.account)
            return Done()
        }
        .offered(on: CommunityPath.post(":post", "delete"), by: "post delete")
        Route(CommunityEndpoints.reply) { call, new in
            let reply = try await service.community.reply(to: call.path("post"), body: new.body, by: call.account)
            return Created(ReplyView(reply, by: call.account))
        }
        .offered(on: CommunityPath.post(":post", "replies"), by: "post reply")
        Route(CommunityEndpoints.editReply) { call, new in
            let reply = try await service.community.editReply(
                call.path("reply"), to: call.path("post"), body: new.body, by: call.account)
            return OK(ReplyView(reply, by: call.account))
        }
        .offered(on: CommunityPath.reply(":reply", to: ":post"), by: "post edit")
        Route(CommunityEndpoints.deleteReply) { call in
            try await service.community.deleteReply(call.path("reply"), to: call.path("post"), by: call.account)
            return Done()
        }
        .offered(on: CommunityPath.deleteReply(":reply", to: ":post"), by: "post delete")
        Route(CommunityEndpoints.accept) { call, answer in
            try await service.community.accept(answer.reply, for: call.path("post"), by: call.account)
            return try await post(call)
        }
        .offered(on: CommunityPath.post(":post", "accept"), by: "post accept")
        Route(CommunityEndpoints.unaccept) { call in
            try await service.community.accept(nil, for: call.path("post"), by: call.account)
            return Done()
        }
        .offered(on: CommunityPath.post(":post", "accept"), by: "post accept")
        Route(CommunityEndpoints.moderate) { call, wish in
            try await service.community.moderatePost(
                call.path("post"), isPinned: wish.pinned, isHidden: wish.hidden, by: call.account)
            return try await post(call)
        }
        .offered(on: CommunityPath.post(":post", "moderate"), by: "post moderate")
        Route(CommunityEndpoints.follows) { call in
            OK(
                List(try call.page(of: try await service.community.followed(by: call.account))) {
                    ThingBody($0.reference)
                })
        }
        .offered(on: CommunityPath.following, by: "post following")
        Route(CommunityEndpoints.follow) { try await setFollowing(true, $0) }
            .offered(on: CommunityPath.following, by: "post follow")
        Route(CommunityEndpoints.unfollow) { try await setFollowing(false, $0) }
            .offered(on: CommunityPath.following, by: "post follow")
    }

    private func posts(_ call: Call) async throws -> OK<List<PostView>> {
        var query = PostQuery(try call.choice(PostSelection.self, .postSelection) ?? .latest)
        query.kind = try call.choice(Post.Kind.self, .postKind)
        switch (try call.choice(Reference.Kind.self, .aboutKind), call.query(.aboutName)) {
        case (let kind?, let name?):
            query.about = try service.community.reference(kind, name, in: call.query(.environment))
        case (nil, nil): break
        default: throw Problem(field: "about", "and name have to be given together", validValue: nil)
        }
        let (start, count) = try call.page()
        let page = try await service.community.posts(query, from: start, atMost: count, for: call.account)
        return OK(List(page) { PostView($0.post, by: $0.author) })
    }

    private func post(_ call: Call) async throws -> OK<PostView> {
        let found = try await service.community.conversation(call.path("post"), for: call.account)
        let replies = found.replies.map { ReplyView($0.reply, by: $0.author) }
        return OK(PostView(found.entry.post, by: found.entry.author, replies: replies))
    }

    private func setFollowing(_ isOn: Bool, _ call: Call) async throws -> Done {
        guard let kind = Reference.Kind(rawValue: try call.path("kind").lowercased()) else {
            let kinds = Reference.Kind.allCases.map(\.rawValue).joined(separator: ", ")
            throw Problem(notFound: "only these can be followed: \(kinds)")
        }
        let reference = try service.community.reference(kind, call.path("name"), in: call.query(.environment))
        try await service.community.setFollowing(isOn, reference, for: call.account)
        return Done()
    }
}
