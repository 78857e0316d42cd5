// SPDX-License-Identifier: Apache-2.0

import java.io.FileReader;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Takes a properties file, and then `list`, `write TOPIC VALUE`, `read TOPIC`, which prints the first value, or
 * `follow TOPIC`, which prints all values until it is ended.
 */
public class Client {
    public static void main(String[] arguments) throws Exception {
        var settings = new Properties();
        settings.load(new FileReader(arguments[0]));
        switch (arguments[1]) {
            case "list" -> {
                try (var admin = Admin.create(settings)) {
                    admin.listTopics().names().get().forEach(System.out::println);
                }
            }
            case "write" -> {
                try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
                    producer.send(new ProducerRecord<>(arguments[2], arguments[3])).get();
                }
            }
            case "read" -> {
                try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
                    consumer.subscribe(List.of(arguments[2]));
                    // The test has the deadline.
                    System.out.println(consumer.poll(Duration.ofDays(1)).iterator().next().value());
                }
            }
            case "follow" -> {
                try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
                    consumer.subscribe(List.of(arguments[2]));
                    while (true) {
                        consumer.poll(Duration.ofDays(1)).forEach(record -> System.out.println(record.value()));
                    }
                }
            }
            default -> throw new IllegalArgumentException(arguments[1]);
        }
    }
}
