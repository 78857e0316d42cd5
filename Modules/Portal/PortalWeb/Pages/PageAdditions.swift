// SPDX-License-Identifier: Apache-2.0

package import PortalService
package import Tenancy

/// A page of the core to which a feature can add.
package enum CorePage: Sendable {
    case team(String)
    case teamTokens(String)
    case application(ClientApplication)
    /// - Parameter standsAlone: False for the only topic of a product, whose page has most of what people want.
    case topic(String, standsAlone: Bool)
    /// The header of a topic's overview, which shows the buttons.
    case topicHead(TopicView)
    /// The page shows the buttons in its header.
    case group(SeenGroup)
    /// The schema of a topic's values, if it has one.
    case schema(OwnedTopic)
    case product(String)
    /// The SQL page of this environment. It shows the buttons in its header.
    case sql(environment: String)
    case pattern(String)
    /// The recent activity on the home page, which shows these notices already.
    case homeNews([Notice])
    /// A search for this text has found nothing. The page shows the first button.
    case emptySearch(String)
}

/// What the features add to a page of the core. The page decides where it goes.
package struct PageAdditions: Sendable {
    package var buttons: [PageLink] = []
    package var panels: [any PageContent] = []
    package var activities: [Activity] = []
    /// Whether the feature manages what the page shows, so that the page offers no changes.
    package var isManaged = false

    package init(
        buttons: [PageLink] = [], panels: [any PageContent] = [], activities: [Activity] = [], isManaged: Bool = false
    ) {
        self.buttons = buttons
        self.panels = panels
        self.activities = activities
        self.isManaged = isManaged
    }
}

extension PageFrame {
    /// Those of all subjects, in their order.
    package func additions(to page: CorePage, _ visit: Visit) async throws -> PageAdditions {
        var all = PageAdditions()
        for subject in subjects {
            let added = try await subject.pages.init(frame: self).additions(to: page, visit)
            all.buttons += added.buttons
            all.panels += added.panels
            all.activities += added.activities
            all.isManaged = all.isManaged || added.isManaged
        }
        return all
    }
}
