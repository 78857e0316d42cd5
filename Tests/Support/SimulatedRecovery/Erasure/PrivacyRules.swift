// SPDX-License-Identifier: Apache-2.0

import Metadata
import Primitives
import SimulatedCluster

/// What certificates and residencies have promised, held against what a search finds.
final class PrivacyRules {
    /// A residency that a topic has had since the record of this number.
    struct Binding {
        let topic: String
        let firstNumber: Int
    }

    static let residency = "eu-*"

    var canaries: [Canary] = []
    var bindings: [Binding] = []
    private let model: Model
    private let world: World

    init(_ model: Model, _ world: World) { (self.model, self.world) = (model, world) }

    /// Takes note of the certificates that the two sites have issued since the last call.
    func readCertificates(of sites: [Site]) {
        for (site, other) in zip(sites, sites.reversed()) {
            for erasure in site.image.erasures() where erasure.progress.stage == .certified {
                guard let canary = canaries.first(where: { $0.orderID == erasure.order.rootID }),
                    canary.certificates.insert([site.name, erasure.order.id]).inserted
                else { continue }
                note(erasure, of: site, beside: other, for: canary)
            }
        }
        for canary in canaries
        where canary.cleanSites.contains(sites[0].key) && !canary.knownSites.contains(sites[1].key) {
            canary.cleanSites.insert(sites[1].key)
        }
    }

    private func note(_ erasure: Erasure, of site: Site, beside other: Site, for canary: Canary) {
        let (order, gaps) = (erasure.order, erasure.progress.gaps)
        world.tell("\(site.name) has certified \(order.id) for \(order.scopes.map(\.name)), except \(gaps.map(\.name))")
        world.tally.reach(order.id == order.rootID ? .erasureCertified : .erasureRepeated)
        canary.gaps += gaps
        // Any other order answers for the topics that have come back, or that a link mirrors.
        guard order.id == order.rootID || order.origin != nil && order.topic == canary.topic else { return }
        canary.cleanSites.insert(site.key)
        canary.knownSites.formUnion([site.key, other.key])
        let isNamed = gaps.contains { $0.name.hasPrefix("source:") || $0.name.hasPrefix("mirror:\(other.name)/") }
        if order.id == order.rootID, !isNamed, !canary.hasStranger, !Self.mayBeUnknown(canary.topic, site, other) {
            canary.cleanSites.insert(other.key)
        }
    }

    /// Whether a certificate need not name the other site's topic. A cluster knows every topic that mirrors an
    /// earlier one of its own.
    static func mayBeUnknown(_ name: String, _ site: Site, _ other: Site) -> Bool {
        guard areStrangers(name, site, other) else { return false }
        guard let mirror = other.image.topic(named: name).flatMap({ other.image.mirror($0.id) }) else { return true }
        return mirror.state != .mirroring
    }

    /// Whether the sites' topics of this name are not each other's source and mirror.
    static func areStrangers(_ name: String, _ site: Site, _ other: Site) -> Bool {
        guard let theirs = other.image.topic(named: name) else { return false }
        guard let own = site.image.topic(named: name) else { return true }
        return other.image.mirror(theirs.id)?.sourceID != own.id && site.image.mirror(own.id)?.sourceID != theirs.id
    }

    func checkErasures(in holders: [Holder], of site: Site) {
        for holder in holders {
            for number in holder.numbers.sorted() {
                guard let canary = model.entries[number].canary, canary.cleanSites.contains(site.key),
                    !isNamed(holder, of: site, by: canary)
                else { continue }
                model.expect(
                    false, "no \(holder.kind.rawValue) has a certified canary",
                    "\(holder.name) at \(site.name) has record \(number) of \(canary.name)")
            }
        }
    }

    private func isNamed(_ holder: Holder, of site: Site, by canary: Canary) -> Bool {
        guard holder.kind == .object || holder.kind == .version else { return false }
        // An order that was placed again has its gaps before it has a certificate.
        let own = site.image.erasures().filter { $0.order.rootID == canary.orderID }
        let ownGaps = own.flatMap(\.progress.gaps)
        if holder.kind == .version, site.identity.store.locksVersions,
            (canary.gaps + ownGaps).contains(where: { $0.name.hasPrefix("versions:") })
        {
            return true
        }
        // A certificate names a folder by its id, and a restored one is no longer the place that it has named.
        let live = site.image.tiers().filter { $0.topic != nil }.map { "\($0.folder.id)" }
        // The folder of a deleted topic is named only at the end of an order.
        let isOpen = own.contains { $0.progress.stage != .certified }
        let deleted = isOpen ? site.image.tiers().filter { $0.topic == nil }.map { "\($0.folder.id)" } : []
        return holder.name.split(separator: "/").contains { part in
            part.count > 20 && !live.contains { part.contains($0) }
                && (deleted.contains { part.contains($0) }
                    || canary.gaps.contains { "\($0.name) \($0.problem)".contains(part.suffix(22)) })
        }
    }

    func checkResidencies(in holders: [Holder], of site: Site) {
        for holder in holders {
            let region = holder.kind == .file ? site.identity.region : site.identity.storeRegion
            for number in holder.numbers.sorted() where !region.hasPrefix(Self.residency.dropLast()) {
                let topic = model.entries[number].partition.topic
                model.expect(
                    !bindings.contains { $0.topic == topic && $0.firstNumber <= number },
                    "no \(holder.kind.rawValue) outside a residency has a later record",
                    "\(holder.name) at \(site.name) in \(region) has record \(number) of \(topic)")
            }
        }
    }
}

extension Site {
    /// The same for a site and its heirs.
    var key: ObjectIdentifier { ObjectIdentifier(identity.store) }
}
