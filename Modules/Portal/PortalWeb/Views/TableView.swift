// SPDX-License-Identifier: Apache-2.0

internal import Text

/// A table whose first column names each row.
package struct TableView: PageContent {
    package static let template = Template("table", PackageResources.table_mustache)

    package struct Column: Sendable {
        package let caption: String
        /// Figures are aligned to the right.
        package let isFigure: Bool
        /// The `ListQuery.sortKey` that the head asks for; nil if the rows cannot be sorted by this column.
        package let sortKey: String?
        package var sortHref: PagePath?
        /// The value of `aria-sort`, if the rows are sorted by this column.
        package var order: String?

        package static func text(_ caption: String, sortKey: String? = nil) -> Column {
            Column(caption: caption, isFigure: false, sortKey: sortKey)
        }

        package static func figure(_ caption: String, sortKey: String? = nil) -> Column {
            Column(caption: caption, isFigure: true, sortKey: sortKey)
        }
    }

    package struct Cell: Sendable {
        package let content: String
        /// A quiet second line.
        package let note: String?
        package let target: PagePath?
        /// The classes of the content.
        package let look: String?
        package let isCopyable: Bool
        package let cellTags: [Tag]
        package let cellButton: PostButton?
        /// The HTML of a meter or a sparkline, before the content.
        package let drawing: String?
        /// Whether it has only its content, which spares the template the other look-ups.
        package let isPlain: Bool

        package init(
            _ content: String, note: String? = nil, href: PagePath? = nil, isWarning: Bool = false,
            isCode: Bool = false, isCopyable: Bool = false, tags: [Tag] = [], button: PostButton? = nil,
            drawing: String? = nil, isChanged: Bool = false
        ) {
            let classes = (isWarning ? ["late"] : []) + (isCode ? ["name"] : []) + (isChanged ? ["changed"] : [])
            (self.content, self.note, target, self.isCopyable) = (content, note, href, isCopyable)
            (look, cellTags, cellButton) = (classes.isEmpty ? nil : classes.joined(separator: " "), tags, button)
            self.drawing = drawing
            let hasParts = note != nil || !tags.isEmpty || button != nil || drawing != nil
            isPlain = !hasParts && href == nil && classes.isEmpty && !isCopyable
        }
    }

    package struct Row: Sendable {
        package let cells: [Cell]
        /// The cells. A template would look up seven names for each, and most have only a text.
        let html: String
    }

    package static let rowCountMax = 200

    package let heads: [Column]
    package let rows: [Row]
    package let foot: Row?
    /// Says how many rows were left out.
    package let omission: String?

    /// Nil if there are no rows.
    package init?(columns: [Column], rows: [[Cell]], sum: [String]? = nil) {
        guard !rows.isEmpty else { return nil }
        heads = columns
        // A narrow window shows the column's caption beside the cell.
        let starts = columns.map {
            "<td\($0.isFigure ? " class=\"n\"" : "") data-caption=\"\(TemplateLanguage.page.escapeText($0.caption))\">"
        }
        self.rows = rows.prefix(Self.rowCountMax).map { Row($0, after: starts) }
        foot = sum.map { Row($0.map { Cell($0) }, after: starts) }
        omission =
            rows.count > Self.rowCountMax
            ? "These are the first \(Self.rowCountMax) of \(Wording.count(rows.count, "row"))." : nil
    }

    /// A table in which all columns but the first hold figures; nil if there are no rows.
    package init?(_ headings: [String], rows: [[Cell]], sum: [String]? = nil) {
        self.init(columns: headings.enumerated().map { $0 == 0 ? .text($1) : .figure($1) }, rows: rows, sum: sum)
    }
}

extension TableView.Cell {
    /// A page has hundreds of cells, and reflecting them would take a quarter of its time. A missing part is `false`,
    /// so that Mustache does not search the enclosing views for it.
    var templateMembers: [String: Any] {
        var members: [String: Any] = ["content": content, "isPlain": isPlain]
        guard !isPlain else { return members }
        func add(_ name: String, _ value: Any?) { members[name] = value.flatMap(TemplateValue.wrapping) ?? false }
        add("note", note)
        add("target", target?.description)
        add("look", look)
        add("isCopyable", isCopyable)
        add("cellTags", cellTags.isEmpty ? nil : cellTags)
        add("cellButton", cellButton)
        add("drawing", drawing)
        return members
    }
}

extension TableView.Row {
    /// - Parameter starts: The opening tag of each column's cells.
    fileprivate init(_ cells: [TableView.Cell], after starts: [String]) {
        var html = ""
        for (cell, start) in zip(cells, starts) {
            let inside =
                cell.isPlain
                ? "<bdi>\(TemplateLanguage.page.escapeText(cell.content))</bdi>" : Template.cell.render(cell)
            html += html.isEmpty ? "<th scope=\"row\">\(inside)</th>\n" : "\(start)\(inside)</td>\n"
        }
        (self.cells, self.html) = (cells, html)
    }
}
