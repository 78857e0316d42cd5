// SPDX-License-Identifier: Apache-2.0

import java.io.StringReader;
import java.nio.ByteBuffer;
import java.util.Properties;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** The producer of paced.py with Java's client. It has the same arguments and the same output. */
public class PacedProducer {
    public static void main(String[] arguments) throws Exception {
        var settings = new Properties();
        settings.load(new StringReader(arguments[0]));
        String topic = arguments[1];
        int rate = Integer.parseInt(arguments[2]);
        byte[] value = new byte[Integer.parseInt(arguments[3])];
        new Random().nextBytes(value);

        var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
        int partitionCount = producer.partitionsFor(topic).size();
        // On Linux this is CLOCK_MONOTONIC, which all processes share.
        long start = System.nanoTime();
        for (int number = 0; ; number++) {
            long due = start + number * 1_000_000_000L / rate;
            TimeUnit.NANOSECONDS.sleep(due - System.nanoTime());
            ByteBuffer.wrap(value).putDouble(due / 1e9);
            producer.send(new ProducerRecord<>(topic, number % partitionCount, null, value), (written, error) -> {
                if (error != null) {
                    error.printStackTrace();
                    Runtime.getRuntime().halt(1);
                }
                System.out.println(due / 1e9 + " " + (System.nanoTime() - due) / 1e9);
            });
        }
    }
}
