// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Tenancy
internal import WireProtocol

extension RequestService {
    /// Refuses a copy that the topic's residency forbids, or that the link could not make.
    func check(_ copy: RegionCopy) async throws {
        let (source, target) = (try environment(copy.sourceEnvironment), try environment(copy.environment))
        try await source.topics.probeIfSilent()
        let live = try await source.topics.describe(copy.topic, readers: false)
        let region = target.regions.memory.sighting.isCurrent ? target.regions.memory.sighting.region : copy.region
        if let residency = Residency(live.settings[Residency.settingName] ?? ""),
            !residency.allows(region.isEmpty ? nil : region)
        {
            let place = region.isEmpty ? "'\(target.name)' names no region" : "'\(target.name)' is in \(region)"
            throw TenancyRefusal.invalid(
                field: "region",
                "is not allowed: the records of '\(copy.topic)' must stay in \(residency), and \(place)",
                validValue: "")
        }
        try await target.topics.probeIfSilent()
        let obstacle: String?
        do throws(RPCError) {
            obstacle = try await target.regions.add(copy, validateOnly: true)
        } catch {
            guard [.notFound, .refused, .invalidRequest].contains(error.code) else { throw error }
            obstacle = error.message
        }
        if let obstacle {
            throw TenancyRefusal.conflict(.protected, "\(copy.route.place) cannot have a copy: \(obstacle)")
        }
    }
}
