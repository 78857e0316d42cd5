// SPDX-License-Identifier: Apache-2.0

/// What a page shows: a value whose stored members its template inserts by name.
package protocol PageContent: Sendable {
    static var template: Template { get }
    /// Fixed values that together use every name in the template. The tests compare their HTML with stored snapshots,
    /// because a template inserts nothing for a name that it does not find.
    static var examples: [Self] { get }
}

extension PageContent {
    package var html: String { Self.template.render(self) }
}

/// One of the examples of a page.
package struct PageExample: Sendable {
    /// The contents that belong to no subject.
    static let shared: [any PageContent.Type] = [
        Trouble.self, FormView.self, PageHead.self, Stack.self, Refreshing.self,
        Panel.self, Tiles.self, TableView.self, ListView.self, Properties.self, Callout.self, CodeBlock.self,
        ActionView.self, PostButton.self, Prose.self, Pager.self, Links.self, FlowMap.self,
        Chart.self, Sparkline.self, PeriodSwitch.self,
        Switch.self, MeterBar.self, AttentionList.self, EmptyState.self,
    ]

    package static func all(of subjects: [Subject]) -> [PageExample] {
        let contents = shared + subjects.flatMap(\.contents)
        return numbered(Layout.examples(with: Menu(of: subjects)), of: Layout.template)
            + contents.flatMap { examples(of: $0) }
    }

    package let template: Template
    /// Its place among the examples of that template, from 1.
    package let number: Int
    package let view: any Sendable

    private static func examples<Content: PageContent>(of type: Content.Type) -> [PageExample] {
        numbered(type.examples, of: type.template)
    }

    private static func numbered(_ views: [some Sendable], of template: Template) -> [PageExample] {
        views.enumerated().map { PageExample(template: template, number: $0 + 1, view: $1) }
    }
}
