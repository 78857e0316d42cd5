// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol

package enum VerdictResult: String, Codable, Choice {
    case passed, failed, unknown

    package init(_ result: Admin.Check.Result) {
        self = result == .passed ? .passed : result == .failed ? .failed : .unknown
    }
}

/// An `Admin.Verdict` as JSON, with the same fields as the tool's.
package struct VerdictView: APIBody {
    package struct Check: Codable, Sendable {
        package var name: String
        package var result: VerdictResult
        package var evidence, remedy: String
        package var comparedCount, omittedCount: Int64
        package var flaws, notes: [Flaw]
    }

    package struct Flaw: Codable, Sendable {
        package var name, problem, remedy: String

        fileprivate init(_ flaw: Admin.Flaw) { (name, problem, remedy) = (flaw.name, flaw.problem, flaw.remedy) }
        fileprivate var flaw: Admin.Flaw { Admin.Flaw(name, problem, remedy: remedy) }
    }

    package var result: VerdictResult
    package var checks: [Check]
    /// What the verdict does not vouch for.
    package var leftOut: [Flaw]

    package init(_ verdict: Admin.Verdict) {
        (result, leftOut) = (VerdictResult(verdict.result), verdict.leftOut.map(Flaw.init))
        checks = verdict.checks.map {
            Check(
                name: $0.name, result: VerdictResult($0.result), evidence: $0.evidence, remedy: $0.remedy,
                comparedCount: $0.comparedCount, omittedCount: $0.omittedCount, flaws: $0.flaws.map(Flaw.init),
                notes: $0.notes.map(Flaw.init))
        }
    }

    package var verdict: Admin.Verdict {
        var verdict = Admin.Verdict(
            checks.map { view in
                var check = Admin.Check()
                check.result = view.result == .passed ? .passed : view.result == .failed ? .failed : .unknown
                (check.name, check.evidence, check.remedy) = (view.name, view.evidence, view.remedy)
                (check.comparedCount, check.omittedCount) = (view.comparedCount, view.omittedCount)
                (check.flaws, check.notes) = (view.flaws.map(\.flaw), view.notes.map(\.flaw))
                return check
            })
        verdict.leftOut = leftOut.map(\.flaw)
        return verdict
    }

    package static var example: VerdictView {
        let flaw = Admin.Flaw("topic:payments.orders", "3 records remain", remedy: "repeat the request")
        var verdict = Admin.Verdict([Admin.Check("remains", compared: 2, of: 2, "topics", flaws: [flaw])])
        (verdict.checks[0].notes, verdict.leftOut) = ([flaw], [flaw])
        return VerdictView(verdict)
    }

    package static let schemaName = "Verdict"
}
