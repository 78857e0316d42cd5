// SPDX-License-Identifier: Apache-2.0

internal import Ledger
internal import Tenancy

extension Analysis {
    var dataAsAProduct: [ReadinessCheck] {
        let products = facts.products.filter(\.isPublished)
        let reused = Set(crossReads.flatMap { published[$0.topicRowID] ?? [] }.map(\.name))
        let complete = products.map {
            Evidence(
                kind: .product, name: $0.name, holds: $0.missingFactors.isEmpty,
                note: $0.missingFactors.isEmpty ? "" : "not \($0.missingFactors.joined(separator: ", "))")
        }
        return [
            ReadinessCheck(
                "product-reads", "Reads across teams go to published products", atLeast: 50,
                advice: "Publish the topics that other teams read as products.", productReads),
            ReadinessCheck(
                "complete-products", "Published products have all seven factors", atLeast: 50,
                advice: "A product’s page says what each factor lacks.", complete),
            ReadinessCheck(
                "reused-products", "Published products are read by another team", atLeast: 50,
                advice: "Announce the products that no other team reads, or deprecate them.",
                products.map { Evidence(kind: .product, name: $0.name, holds: reused.contains($0.name)) }),
            ReadinessCheck(
                "described-topics", "Shared topics have a description", atLeast: 80,
                advice: "Describe each topic that another team reads.", shared(\.isDescribed)),
        ]
    }

    var useCasePortfolio: [ReadinessCheck] {
        let serving = Set(portfolio.running.flatMap(\.declared.applications))
        let users = Dictionary(traffic.filter { !$0.user.isEmpty }.map { ($0.application, $0) }) { first, _ in first }
        let applications = users.sorted { $0.key < $1.key }.map { name, entry in
            Evidence(
                kind: .application, name: name, environment: entry.environment, holds: serving.contains(name),
                parties: [entry.user])
        }
        let delivering = Set(portfolio.running.filter(\.declared.stage.isInProduction).map(\.declared.tenant))
        return [
            ReadinessCheck(
                "serving-applications", "Applications with traffic serve a use case", atLeast: 80,
                advice: "Name each application in the use case that it runs for.", applications),
            ReadinessCheck(
                "live-use-cases", "Running use cases have traffic", atLeast: 80,
                advice: "Name their applications, or end the use cases that no longer run.",
                portfolio.running.evidence(\.hasTraffic)),
            ReadinessCheck(
                "valued-use-cases", "Running use cases have a confirmed value", atLeast: 80,
                advice: "Say what each use case should make, save or protect in a year, and ask finance to confirm it.",
                portfolio.running.evidence { $0.declared.confirmation != nil }),
            ReadinessCheck(
                "delivering-teams", "Teams have a use case in production", atLeast: 50,
                advice: "Bring pilots to production.", teams { delivering.contains($0.name) }),
        ]
    }

    var patternsAndPractices: [ReadinessCheck] {
        let validated = sharedTopics.compactMap { topic in
            topic.settings.map { Evidence(topic, holds: $0.isValidated, isPrivate: true) }
        }
        return [
            ReadinessCheck(
                "pattern-teams", "Teams have started from a pattern", atLeast: 25,
                advice: "Begin the next application with a pattern, or add the team’s own way as one.",
                teams(\.hasUsedPattern)),
            ReadinessCheck(
                "schema-topics", "Shared topics have a schema", atLeast: 80,
                advice: "Register a schema for each topic that another team reads.", shared(\.hasSchema)),
            ReadinessCheck(
                "validated-topics", "Shared topics are validated", atLeast: 80,
                advice: "Let the brokers check the records of each topic that another team reads.", validated),
            ReadinessCheck(
                "objective-topics", "Shared topics have an SLO", atLeast: 50,
                advice: "Say how complete or how fresh each topic that another team reads has to be.",
                shared(\.hasObjective)),
        ]
    }

    /// One fact for each topic and each other tenant that reads it.
    var productReads: [Evidence] {
        var seen: Set<[String]> = []
        return crossReads.filter { seen.insert([$0.topicRowID, $0.user]).inserted }.map {
            Evidence(
                kind: .topic, name: $0.topic, environment: $0.environment, holds: published[$0.topicRowID] != nil,
                note: "read by \($0.user)", parties: [$0.owner, $0.user])
        }
    }

    private func shared(_ holds: (AdoptionFacts.Topic) -> Bool) -> [Evidence] {
        sharedTopics.map { Evidence($0, holds: holds($0), isPrivate: true) }
    }
}

extension [ObservedUseCase] {
    func evidence(_ holds: (ObservedUseCase) -> Bool) -> [Evidence] {
        map { Evidence(kind: .useCase, name: $0.declared.name, holds: holds($0), note: $0.declared.stage.rawValue) }
    }
}
