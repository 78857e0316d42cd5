// SPDX-License-Identifier: Apache-2.0

extension SwarmOptions.Scene {
    func make(in world: World, over network: Network) -> any Scene {
        switch self {
        case .quorum: QuorumScene(world: world, network: network)
        case .controllers: ControllersScene(world: world, network: network)
        case .brokers, .replicas, .transactions, .groups, .zones: BrokersScene(world: world, network: network)
        case .recovery, .erasure, .tables, .derived, .sweep, .scheduler, .aggregates:
            preconditionFailure("this scene has a module of its own, and the caller of a run makes it")
        case .liveness, .storm: LivenessScene(world: world, network: network)
        case .mistakes: MistakesScene(world: world, network: network)
        case .links: LinksScene(world: world, network: network)
        }
    }
}
