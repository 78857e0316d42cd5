// SPDX-License-Identifier: Apache-2.0

internal import CommunityModel
internal import PortalService
internal import Synchronization

/// What the last round of `Job.adoption` has found.
final class AdoptionMemory: Sendable {
    struct Round: Sendable {
        var report: AdoptionReport
        /// The position of the rows that the report is about.
        var position: Int64
        /// How many facts it took.
        var size: Int
    }

    let latest = Mutex<Round?>(nil)
    /// By the name of the environment, and then of the topic. A cluster that does not answer keeps its last ones.
    let settings = Mutex<[String: [String: AdoptionFacts.TopicSettings]]>([:])
}
