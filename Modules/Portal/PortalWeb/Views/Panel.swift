// SPDX-License-Identifier: Apache-2.0

package struct PageLink: Sendable {
    package let label: String
    package let href: PagePath
    package let isCurrent: Bool
    /// A button shows it before the label.
    package let linkIcon: Icon?

    package init(_ label: String, _ href: PagePath, isCurrent: Bool = false, icon: Icon? = nil) {
        (self.label, self.href, self.isCurrent, linkIcon) = (label, href, isCurrent, icon)
    }
}

/// A figure with its meaning.
package struct Fact: Sendable {
    package let fact, figure, meaning: String
    package var isWarning = false
    /// The page that has the details or the remedy.
    package var detailsHref: PagePath?
    /// Small, after the figure.
    package var unit: String?
    /// The HTML of a sparkline or a meter.
    package var drawing: String?

    package init(
        fact: String, figure: String, meaning: String = "", isWarning: Bool = false, detailsHref: PagePath? = nil,
        unit: String? = nil, drawing: String? = nil
    ) {
        self.fact = fact
        self.figure = figure
        self.meaning = meaning
        self.isWarning = isWarning
        self.detailsHref = detailsHref
        self.unit = unit
        self.drawing = drawing
    }
}

/// A section of a page.
package struct Panel: PageContent {
    package static let template = Template("panel", PackageResources.panel_mustache)

    package var title: String
    /// For a link to this section.
    package var sectionID: String?
    package var tags: [Tag] = []
    /// A few quiet words after the title.
    package var note: String?
    package var text: String?
    package var chart: Chart?
    package var periods: PeriodSwitch?
    package var table: TableView?
    /// Whether the table only repeats the chart, and so is shown on request.
    package var isFolded = false
    package var link: PageLink?
    /// The HTML of further parts.
    package var inside: [String] = []

    package init(
        title: String, text: String? = nil, chart: Chart? = nil,
        table: TableView? = nil, isFolded: Bool = false, link: PageLink? = nil,
        inside: [String] = []
    ) {
        self.title = title
        self.text = text
        self.chart = chart
        self.table = table
        self.isFolded = isFolded
        self.link = link
        self.inside = inside
    }
}

extension Panel {
    /// A section around other parts; a nil part is left out.
    package init(_ title: String, text: String? = nil, link: PageLink? = nil, _ parts: [(any PageContent)?]) {
        self.init(title: title, text: text, link: link, inside: parts.compactMap { $0?.html })
    }
}
