// SPDX-License-Identifier: Apache-2.0

/// The top of a page: one line with its name and its actions, and then its tabs. The layout draws it.
package struct PageHead: PageContent {
    package static let template = Template("head", PackageResources.head_mustache)

    package var heading: String
    package var tags: [Tag] = []
    /// A few quiet words after the tags. Sentences belong in `intro`.
    package var note = ""
    /// HTML after the tags, from `PageContent.html`.
    package var beside = ""
    package var choice: Switch?
    /// HTML before the buttons, for a control that is no link.
    package var controls = ""
    /// Quiet buttons at the top right.
    package var buttons: [PageLink] = []
    /// The one button that stands out.
    package var mainAction: PageLink?
    /// Stands below the tabs, so that they have the same position on every page.
    package var intro = ""
    /// HTML below the introduction.
    package var below = ""
    /// Each tab is a page with an address of its own.
    package var tabs: [PageLink] = []

    // The frame fills in the following.

    var crumbs: [PageLink] = []
    var siteBanner: String?
    /// The page's own tabs, where those of its section have taken their place.
    var views: Switch?

    package init(
        heading: String, tags: [Tag] = [], note: String = "", beside: String = "", choice: Switch? = nil,
        controls: String = "", buttons: [PageLink] = [], mainAction: PageLink? = nil, intro: String = "",
        below: String = "", tabs: [PageLink] = []
    ) {
        self.heading = heading
        self.tags = tags
        self.note = note
        self.beside = beside
        self.choice = choice
        self.controls = controls
        self.buttons = buttons
        self.mainAction = mainAction
        self.intro = intro
        self.below = below
        self.tabs = tabs
    }
}

extension PageView {
    /// A page that is put together from parts. Any tab but the first adds its name to the title.
    package init(_ head: PageHead, at place: Place, _ parts: [(any PageContent)?]) {
        self.init(head.heading, at: place, Stack(parts))
        self.head = head
        tab = head.tabs.dropFirst().first(where: \.isCurrent)?.label
    }
}

/// What a colour says. What is fine stays quiet.
package enum Tone: String, Sendable {
    case neutral, good
    /// Somebody should look at it.
    case warning
    /// It does not work.
    case bad
    /// Personal or confidential data.
    case sensitive
}

/// A word or two about a state or a kind.
package struct Tag: Sendable {
    package let word: String
    package let tone: String
    package let tagIcon: Icon?

    /// Sensitive data has a lock unless the caller names another icon.
    package init(_ word: String, _ tone: Tone = .neutral, icon: Icon? = nil) {
        (self.word, self.tone) = (word, tone.rawValue)
        tagIcon = icon ?? (tone == .sensitive ? .lock : nil)
    }
}
