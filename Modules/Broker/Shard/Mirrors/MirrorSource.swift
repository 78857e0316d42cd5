// SPDX-License-Identifier: Apache-2.0

package import KafkaProtocol
package import Metadata

/// Why the source of a link has not answered.
package enum SourceFault: Error, Hashable, Sendable {
    /// The link's properties file cannot be read or used.
    case misconfigured(String)
    /// The connection failed, was closed, or timed out.
    case unreachable(String)
    /// TLS or SASL failed.
    case loginRefused(String)
}

/// One connection to one broker of a source. It connects and logs in when it is first used, and again after a fault.
///
/// All calls and callbacks are on the shard's loop, and each callback is part of a round. Every request is answered
/// exactly once, and never before its call has returned.
package protocol SourceConnection: AnyObject {
    /// Sent in the highest version that both sides know.
    func metadata(_ request: MetadataRequest, then reply: @escaping (Result<MetadataResponse, SourceFault>) -> Void)

    /// Sent in the highest version up to `versionMax` that both sides know. The request names each topic by name and by
    /// id. The deadline is `maxWaitMs` plus the connection's own.
    func fetch(
        _ request: FetchRequest, versionMax: Int16, then reply: @escaping (Result<FetchResponse, SourceFault>) -> Void)

    /// Sent in the highest version that both sides know.
    func listOffsets(
        _ request: ListOffsetsRequest, then reply: @escaping (Result<ListOffsetsResponse, SourceFault>) -> Void)

    /// Sent in version 3 or 4. A source that has neither fails with `.misconfigured`.
    func epochEnds(
        _ request: OffsetForLeaderEpochRequest,
        then reply: @escaping (Result<OffsetForLeaderEpochResponse, SourceFault>) -> Void)

    /// The effective values of some settings, by topic and name. What the source will not describe is left out.
    func settings(
        _ names: [String], of topics: [String],
        then reply: @escaping (Result<[String: [String: String]], SourceFault>) -> Void)

    /// Fails the pending requests.
    func close()
}

/// How a shard reaches the sources of links: over the network, or inside the simulator.
package protocol MirrorSource: AnyObject {
    /// - Parameter address: `HOST:PORT` of a Kafka listener.
    func connection(to address: String, of link: Link) -> any SourceConnection

    /// The `KeyNeed.digest` of each of the source's encryption rules that this broker knows; nil if the link copies no
    /// schemas.
    func copiedKeyNeeds(of link: Link) -> [Int32]?

    /// Whether records that have just been fetched for a mirror may need an encryption key that this cluster lacks.
    func needsKeys(for mirror: Mirror, in image: MetadataImage) -> Bool

    /// Copies those keys, within the deadlines of the two registries' clients.
    ///
    /// - Parameter reply: Called once on the shard's loop, with the reason if the keys are not all here.
    func copyKeys(for mirror: Mirror, in image: MetadataImage, then reply: @escaping (String?) -> Void)
}
