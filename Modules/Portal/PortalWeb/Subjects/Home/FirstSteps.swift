// SPDX-License-Identifier: Apache-2.0

/// A beginner's way to the first record.
struct FirstSteps: PageContent {
    static let template = Template("first-steps", PackageResources.first_steps_mustache)

    struct Step: Sendable {
        let icon: Icon
        let step, meaning: String
        var isDone = false
        var isNext = false
        /// The button's label; nil unless this is the next step.
        var action: String?
        var href: PagePath
    }

    let heading: String
    private(set) var all: [Step]
    let topicsHref = TopicPath.list
    let manualHref = PagePath.manual

    /// - Parameter topic: The topic for the first record; nil if the team has no topic yet.
    init(hasTeam: Bool, hasKey: Bool, topic: String?) {
        heading = hasTeam ? "On the way to your first record" : "Your first record, in three steps"
        all = [
            Step(
                icon: .team, step: "Create a team",
                meaning: "Topics and applications belong to a team, not to a person.",
                isDone: hasTeam, action: "Begin", href: HomePath.start),
            Step(
                icon: .topic, step: "Create a topic and an application",
                meaning: "A topic holds records of one kind, such as orders. The application gets a key to write them.",
                isDone: hasKey && topic != nil,
                action: "Continue", href: HomePath.start),
            Step(
                icon: .play, step: "Send the first record",
                meaning: "Copy a sample for curl, Python, Java, Go or another client.",
                action: "Show the sample", href: topic.map { TopicPath.connect(to: $0) } ?? HomePath.start),
        ]
        let next = all.firstIndex { !$0.isDone } ?? 0
        for index in all.indices {
            all[index].isNext = index == next
            if index != next { all[index].action = nil }
        }
    }

    static let examples = [
        FirstSteps(hasTeam: false, hasKey: false, topic: nil),
        FirstSteps(hasTeam: true, hasKey: true, topic: "payments.orders"),
    ]
}
