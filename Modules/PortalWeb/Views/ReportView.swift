// SPDX-License-Identifier: Apache-2.0

/// A page of figures: the main ones in a row, and then panels with the details.
struct ReportView: PageContent {
    static let template = Template("report", PackageResources.report_mustache)

    var heading: String
    var intro: String
    /// At the top right.
    var buttons: [PageLink] = []
    var links: [PageLink] = []
    var warnings: [String] = []
    var facts: [Fact] = []
    var panels: [Panel] = []
    /// Whether a wide window shows two panels side by side.
    var hasColumns = false
}

extension PageView {
    init(_ report: ReportView, at place: Place) { self.init(report.heading, at: place, report) }
}

struct PageLink: Sendable {
    let label: String
    let href: PagePath
    let isCurrent: Bool

    init(_ label: String, _ href: PagePath, isCurrent: Bool = false) {
        (self.label, self.href, self.isCurrent) = (label, href, isCurrent)
    }
}

/// A figure with its meaning.
struct Fact: Sendable {
    let fact, figure, meaning: String
    var isWarning = false
}

/// A section of a page.
struct Panel: Sendable {
    var title: String
    var text: String?
    var chart: DayChart?
    var picture: LineagePicture?
    var table: TableView?
    /// Whether the table only repeats the chart or the picture, and so is shown on request.
    var isFolded = false
    var link: PageLink?
}

struct TableView: Sendable {
    struct Cell: Sendable {
        let content: String
        /// A quiet second line.
        let note: String?
        let target: PagePath?
        let isWarning: Bool
        fileprivate(set) var isFirst = false

        init(_ content: String, note: String? = nil, href: PagePath? = nil, isWarning: Bool = false) {
            (self.content, self.note, target, self.isWarning) = (content, note, href, isWarning)
        }
    }

    struct Row: Sendable {
        let cells: [Cell]
    }

    static let rowCountMax = 200

    let head: Row
    let rows: [Row]
    let foot: Row?
    /// Says how many rows were left out.
    let omission: String?

    /// Nil if there are no rows. The first column names a row, and the others hold figures.
    init?(_ headings: [String], rows: [[Cell]], sum: [String]? = nil) {
        guard !rows.isEmpty else { return nil }
        head = Row(headings.map { Cell($0) })
        self.rows = rows.prefix(Self.rowCountMax).map { Row($0) }
        foot = sum.map { Row($0.map { Cell($0) }) }
        omission =
            rows.count > Self.rowCountMax
            ? "These are the first \(Self.rowCountMax) of \(Words.count(Int64(rows.count), "row"))." : nil
    }
}

extension TableView.Row {
    fileprivate init(_ cells: [TableView.Cell]) {
        self.cells = cells.enumerated().map { index, cell in
            var cell = cell
            cell.isFirst = index == 0
            return cell
        }
    }
}
