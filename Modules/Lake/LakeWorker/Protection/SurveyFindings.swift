// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import Primitives
internal import WireProtocol

/// The folders of which a `LakeSurvey` could not make former tables. The brokers name the others themselves.
struct SurveyFindings {
    /// The brokers record a copy only of a topic that exists.
    var missingTopics: Set<String> = []
    /// The folders of missing topics that this cluster has written. They may be any tenant's, so no order names them.
    var orphanCount = 0
    /// The topics whose tables the portal's rows have and the brokers lack, so that no order waits for them.
    var unannouncedTopics: Set<String> = []

    func confirmation(of order: Admin.ErasureDescription, _ derived: DerivedFindings) -> Admin.ErasureConfirmRequest {
        var checks = order.topics.filter(unannouncedTopics.contains).map {
            Admin.Check(
                "unannounced:\($0)", unknownBecause: "a table of \($0) that the brokers did not know yet",
                remedy: "Follow 'myelin doctor tables' until the table is current, and repeat the order.")
        }
        if orphanCount > 0 {
            let reason = "the lake's folders of topics that this cluster has lost, which may have been copies"
            checks.append(
                Admin.Check(
                    "orphans", unknownBecause: "\(reason): \(orphanCount)",
                    remedy: "The lake worker's log names them. Delete the folders, or create their topics again with "
                        + "the myelin.copy.of that they had. Then repeat the order."))
        }
        checks += derived.checks
        var request = Admin.ErasureConfirmRequest.lakeSearch
        request.id = order.id
        request.readsUntaggedRecords = true
        request.erasure.topics = derived.writtenTopics
        request.erasure.awaited = derived.heldTopics
        request.erasure.limits = derived.remarks
        request.erasure.stage = .certified
        request.erasure.verdict = Admin.Verdict(checks + [Admin.Check("search", compared: 1, of: 1, "lakes")])
        return request
    }
}
