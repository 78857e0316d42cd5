// SPDX-License-Identifier: Apache-2.0

internal import WireProtocol

extension Admin.Finding {
    /// The name of the check that writes records and reads them back.
    package static let readBackCheck = "read-back"

    /// Says that checks did not run. It is a warning, so that no tool takes the lack of findings for health.
    ///
    /// - Parameter reason: A clause without a full stop.
    package static func notChecked(_ checks: [String], of subject: String, because reason: String, remedy: String)
        -> Self
    {
        .with {
            ($0.check, $0.severity, $0.subject, $0.remedy) = (checks.first ?? "", .warning, subject, remedy)
            $0.isUnknown = true
            $0.summary = "\(checks.joined(separator: ", ")) not checked: \(reason)."
        }
    }

    /// Says that a broker has left out checks that it does not know.
    package static func unknownToOlderVersion(_ checks: [String], of subject: String) -> Self {
        notChecked(
            checks, of: subject, because: "the broker runs an older version",
            remedy: "Run the doctor again after the upgrade; until then, produce and consume a record yourself.")
    }
}
