// SPDX-License-Identifier: Apache-2.0

package import Tenancy

/// Why the portal has refused a request, for programs. A newer portal may have more codes.
///
/// - SeeAlso: docs/reference/automation.md
package struct ProblemCode: Hashable, Sendable {
    private static let typePrefix = "urn:myelin:problem:"

    package static let malformed = ProblemCode(name: "malformed")
    package static let unauthenticated = ProblemCode(name: "unauthenticated")
    package static let forbidden = ProblemCode(name: "forbidden")
    package static let notFound = ProblemCode(name: "not-found")
    package static let noSuchRoute = ProblemCode(name: "no-such-route")
    package static let alreadyExists = ProblemCode(name: "already-exists")
    package static let awaitsApproval = ProblemCode(name: "awaits-approval")
    package static let awaitsNotice = ProblemCode(name: "awaits-notice")
    package static let outcomeUnknown = ProblemCode(name: "outcome-unknown")
    package static let staleVersion = ProblemCode(name: "stale-version")
    package static let tooLarge = ProblemCode(name: "too-large")
    package static let invalidValue = ProblemCode(name: "invalid-value")
    package static let reusedKey = ProblemCode(name: "reused-key")
    package static let rateLimited = ProblemCode(name: "rate-limited")
    package static let internalError = ProblemCode(name: "internal-error")
    package static let unavailable = ProblemCode(name: "unavailable")
    package static let standingBy = ProblemCode(name: "standing-by")

    private let name: String

    /// The `type` of a problem with this code.
    package var type: String { Self.typePrefix + name }
}

extension ProblemCode {
    package init(_ conflict: Conflict) { name = conflict.rawValue }

    /// The code of a refusal about which its HTTP status says all.
    package init(status: Int) {
        self =
            switch status {
            case 401: .unauthenticated
            case 403: .forbidden
            case 404: .notFound
            case 405: .noSuchRoute
            case 409: ProblemCode(.wrongState)
            case 412: .staleVersion
            case 413: .tooLarge
            case 422: .invalidValue
            case 429: .rateLimited
            case 503: .unavailable
            case ..<500: .malformed
            default: .internalError
            }
    }

    /// A proxy in front of the portal may send another type, such as `about:blank`.
    init(type: String, status: Int) {
        guard type.hasPrefix(Self.typePrefix) else {
            self.init(status: status)
            return
        }
        self.init(name: String(type.dropFirst(Self.typePrefix.count)))
    }
}
