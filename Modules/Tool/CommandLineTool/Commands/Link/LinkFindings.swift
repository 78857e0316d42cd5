// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import Text

extension Admin.LinkFinding {
    fileprivate func line(on terminal: Terminal) -> String {
        let (label, style): (String, TextStyle) =
            switch kind {
            case .failure: ("failed", .bad)
            case .lack: ("lacking", .warning)
            default: ("note", .dim)
            }
        return "\(style.applied(to: label, on: terminal)): \(problem.printable)"
    }
}

extension [Admin.LinkFinding] {
    /// The findings of one duty that people read; documents have all.
    private static let shownCountMax = 5

    /// A line for each finding. Neighbours with the same remedy share it.
    ///
    /// - Parameter omittedCount: The findings that the broker has left out.
    func lines(on terminal: Terminal, omittedCount: Int = 0, showsAll: Bool = false) -> [String] {
        let shown = Array(prefix(showsAll ? .max : Self.shownCountMax))
        let lines = shown.indices.flatMap { index in
            let remedy = shown[index].remedy
            let isShared = index + 1 < shown.count && shown[index + 1].remedy == remedy
            return [shown[index].line(on: terminal)] + (remedy.isEmpty || isShared ? [] : ["  \(remedy.printable)"])
        }
        let more = Int64(count - shown.count + omittedCount)
        return lines + (more > 0 ? ["and \(Wording.grouped(more)) more"] : [])
    }
}

extension Admin.LinkDutyReport {
    var document: JSONValue {
        [
            "duty": .string(duty), "isComplete": .boolean(isComplete), "time": .time(time),
            "successTime": .time(successTime), "checkedCount": .integer(checkedCount),
            "findings": .fields(of: findings), "omittedCount": .integer(omittedCount),
        ]
    }
}

extension [Admin.LinkDutyReport] {
    /// The findings of all duties. A source that is down fails every duty with the same words, which are shown once.
    func lines(on terminal: Terminal, showsAll: Bool) -> [String] {
        var seen: Set<String> = []
        return flatMap { report in
            report.findings.filter { seen.insert($0.problem).inserted }
                .lines(on: terminal, omittedCount: Int(report.omittedCount), showsAll: showsAll)
        }
    }
}
