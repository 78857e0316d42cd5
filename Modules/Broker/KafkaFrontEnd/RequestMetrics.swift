// SPDX-License-Identifier: Apache-2.0

package import ClusterSecurity
package import KafkaProtocol
internal import Primitives
package import Shard

/// What the front end of one shard counts: plain integers in flat arrays on its own thread. A copy is a snapshot.
package struct RequestMetrics: Sendable {
    /// Answers by API and error code: one row of `ErrorPlace.count` for each API.
    package private(set) var answerCounts = [UInt64](repeating: 0, count: APIPlace.count * ErrorPlace.count)
    package private(set) var latencies = Histograms(count: APIPlace.count)
    /// Batches that were not appended, by error code.
    package private(set) var rejectedBatchCounts = [UInt64](repeating: 0, count: ErrorPlace.count)
    package private(set) var rejectedFrameCounts = [UInt64](repeating: 0, count: RejectReason.allCases.count)
    /// Logins that succeeded, and those that failed by reason.
    package private(set) var loginCounts: [SaslMechanism: [SaslRefusal?: UInt64]] = [:]
    package internal(set) var waitingFetchCount = 0
    /// Answers that made a client wait, and for how long, by quota in the order of `QuotaKey.allCases`.
    package private(set) var throttledCounts = [UInt64](repeating: 0, count: QuotaKey.allCases.count)
    package private(set) var throttledNanoseconds = [Int64](repeating: 0, count: QuotaKey.allCases.count)

    mutating func answered(_ api: APIKey, _ errorCode: Int16, afterNanoseconds nanoseconds: Int64) {
        let place = APIPlace.of(api)
        answerCounts[place * ErrorPlace.count + ErrorPlace.of(errorCode)] += 1
        latencies.observe(nanoseconds, in: place)
    }

    mutating func throttled(_ key: QuotaKey, byNanoseconds nanoseconds: Int64) {
        guard let place = QuotaKey.allCases.firstIndex(of: key) else { return }
        throttledCounts[place] += 1
        let (sum, overflow) = throttledNanoseconds[place].addingReportingOverflow(nanoseconds)
        throttledNanoseconds[place] = overflow ? .max : sum
    }

    mutating func rejectedBatch(_ code: ErrorCode) { rejectedBatchCounts[ErrorPlace.of(code.rawValue)] += 1 }

    mutating func count(_ reason: RejectReason) { rejectedFrameCounts[reason.place] += 1 }

    /// - Parameter refusal: Nil if the login succeeded.
    mutating func loggedIn(by mechanism: SaslMechanism, _ refusal: SaslRefusal?) {
        loginCounts[mechanism, default: [:]][refusal, default: 0] += 1
    }
}

/// Rows of the APIs in the arrays above.
package enum APIPlace {
    static let count = APIKey.allCases.count

    private static let byNumber: [Int] = {
        var places = [Int](repeating: -1, count: Int(APIKey.allCases.map(\.rawValue).max() ?? 0) + 1)
        for (place, key) in APIKey.allCases.enumerated() { places[Int(key.rawValue)] = place }
        return places
    }()

    package static func of(_ api: APIKey) -> Int { byNumber[Int(api.rawValue)] }
}

/// The column of each error code. Kafka's codes come first, shifted by one because they start at −1, then Myelin's.
package enum ErrorPlace {
    private static let ownStart =
        Int(ErrorCode.allCases.map(\.rawValue).filter { $0 < ErrorCode.ownMin }.max() ?? 0) + 2
    package static let count = ownStart + ErrorCode.allCases.count { $0.rawValue >= ErrorCode.ownMin }

    package static func of(_ code: Int16) -> Int {
        let place = code < ErrorCode.ownMin ? Int(code) + 1 : ownStart + Int(code - ErrorCode.ownMin)
        precondition(place >= 0 && place < count, "error code \(code)")
        return place
    }

    /// The upper-case name of the code in each column, or nil if the column has no code.
    package static let names: [String?] = {
        var names = [String?](repeating: nil, count: count)
        for code in ErrorCode.allCases { names[of(code.rawValue)] = code.name }
        return names
    }()
}

extension RejectReason {
    fileprivate var place: Int {
        switch self {
        case .unknownAPI: 0
        case .unsupportedVersion: 1
        case .malformedRequest: 2
        case .answerTooLarge: 3
        case .notLoggedIn: 4
        case .loginFailed: 5
        case .tooManyLogins: 6
        case .revoked: 7
        case .restoring: 8
        case .isolated: 9
        case .loginUnchecked: 10
        }
    }
}
