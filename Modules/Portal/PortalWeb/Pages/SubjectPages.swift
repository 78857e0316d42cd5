// SPDX-License-Identifier: Apache-2.0

package import PortalService
package import Tenancy

/// The pages and forms of one subject.
package protocol SubjectPages: Sendable {
    init(frame: PageFrame)
    var frame: PageFrame { get }
    var routes: [PageRoute] { get }
    /// What a feature adds to a page of the core. By default that is nothing.
    func additions(to page: CorePage, _ visit: Visit) async throws -> PageAdditions
}

extension SubjectPages {
    /// For a page that shows a part of another subject: `LineagePages(self).placesPanel(…)`.
    package init(_ other: some SubjectPages) { self.init(frame: other.frame) }

    package var service: SelfService { frame.service }

    package func additions(to page: CorePage, _ visit: Visit) async throws -> PageAdditions { PageAdditions() }

    /// The address in an environment. It names the environment unless that is the default one.
    package func href(_ path: PagePath, in environment: String) -> PagePath {
        path.with("environment", environment == service.environments[0].name ? nil : environment)
    }

    /// The topic that the address names, as the catalogue has it.
    package func topicView(_ visit: Visit) async throws -> TopicView {
        try await service.topics.entry(of: visit.part("topic"), in: visit.environment, for: visit.account)
    }

    /// The address of a topic's page. It names the environment unless that is the default one.
    package func href(_ topic: OwnedTopic) -> PagePath { href(TopicPath.page(topic.name), in: topic.environment) }

    /// The environment's name, if the portal has more than one.
    package func tags(in environment: String) -> [String] { service.environments.count > 1 ? [environment] : [] }

    package func environmentTags(_ environment: String) -> [Tag] { tags(in: environment).map { Tag($0) } }

    /// Runs `act`, and shows the form again with the error if `act` is refused.
    package func submit(
        _ form: FormView, at place: PageView.Place, subject: String = "name", _ act: () async throws -> PageAnswer
    ) async throws -> PageAnswer {
        do {
            return try await act()
        } catch let refusal as TenancyRefusal {
            RequestTrail.note { $0.refusal = refusal }
            var form = form
            form.note(refusal, subject: subject)
            form.isPart = false
            return .page(PageView(form, at: place))
        }
    }

    /// For a part that a page can be shown without. Nil if `load` fails or takes too long.
    package func unlessSlow<Value: Sendable>(_ load: @escaping @Sendable () async throws -> Value) async -> Value? {
        await withTaskGroup(of: Value?.self) { group in
            group.addTask { try? await load() }
            group.addTask {
                try? await service.clock.sleep(for: service.clock.duration(of: .pagePart))
                return nil
            }
            defer { group.cancelAll() }
            return await group.next() ?? nil
        }
    }
}
