// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import PortalAPI
import Text

struct SchemaInfer: DescribeCommand {
    static let configuration = CommandConfiguration(
        commandName: "infer", abstract: "Prints a JSON Schema that fits the latest records of a topic of plain JSON.",
        discussion: """
            The portal reads up to 1,000 records with your permissions and masks. Nothing is registered.

            EXAMPLES:
              myelin schema infer shop.orders > order.json
              myelin schema infer shop.orders | myelin schema register shop.orders-value -
            """)

    static let endpoint = SchemaEndpoints.inferred

    @OptionGroup var target: PortalTopicArgument
    @OptionGroup var common: CommonPortalOptions
}

extension SchemaProposal: Tabular {
    /// The names of fields come from records, so control characters in them are escaped.
    package func lines(on terminal: Terminal) -> [String] {
        guard let document = try? JSONValue(parsing: schema) else { return [schema.printable] }
        return document.text(in: JSONStyle(.indented, .tool)).split(separator: "\n").map(String.init)
    }
}
