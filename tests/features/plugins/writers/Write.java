// SPDX-License-Identifier: MIT
import java.sql.Timestamp;
import java.text.SimpleDateFormat;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.FormatStyle;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Scanner;
import java.util.TimeZone;

/** Writes times and durations as Java does.  test_times.py describes input and output. */
class Write {
    static int n;

    static void put(String meaning, String unit, String label, Object value) {
        String json = value instanceof Number || value instanceof List ? value.toString() : "\"" + value + "\"";
        System.out.println(String.join("\t", String.valueOf(n), meaning, unit, label, json));
    }

    public static void main(String[] arguments) {
        Locale.setDefault(Locale.US);
        for (Scanner in = new Scanner(System.in); in.hasNext(); n++) {
            Instant instant = Instant.ofEpochSecond(in.nextLong(), in.nextLong());
            ZonedDateTime t = instant.atZone(ZoneId.of(in.next()));
            Duration d = Duration.ofNanos(in.nextLong());
            TimeZone.setDefault(TimeZone.getTimeZone(t.getZone()));
            put("utc", "us", "!Instant", instant);
            put("instant", "us", "!ZonedDateTime", t);
            put("instant", "us", "!OffsetDateTime", t.toOffsetDateTime());
            put("local", "us", "!LocalDateTime", t.toLocalDateTime());
            put("instant", "s", "!RFC_1123", t.format(DateTimeFormatter.RFC_1123_DATE_TIME));
            put("instant", "s", "Date", Date.from(instant));
            put("local", "us", "!Timestamp", Timestamp.from(instant));
            put("local", "m", "MDY SimpleDateFormat", new SimpleDateFormat().format(Date.from(instant)));
            put("local", "s", "!MEDIUM", t.format(DateTimeFormatter.ofLocalizedDateTime(FormatStyle.MEDIUM)));
            put("instant", "s", "LONG", t.format(DateTimeFormatter.ofLocalizedDateTime(FormatStyle.LONG)));
            put("instant", "s", "O", t.format(DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss O")));
            put("epoch", "ms", "toEpochMilli", instant.toEpochMilli());
            put("epoch", "ms", "double", instant.toEpochMilli() / 1000.0);
            put("zoned day", "s", "ISO_DATE", t.format(DateTimeFormatter.ISO_DATE));
            put("day", "s", "toEpochDay", t.toLocalDate().toEpochDay());
            put("day", "s", "!Jackson", List.of(t.getYear(), t.getMonthValue(), t.getDayOfMonth()));
            put("clock", "us", "!LocalTime", t.toLocalTime());
            put("clock", "s", "toSecondOfDay", t.toLocalTime().toSecondOfDay());
            put("zoned clock", "us", "OffsetTime", t.toOffsetDateTime().toOffsetTime());
            put("duration", "us", "!Duration", d);
            put("duration", "ms", "toMillis", d.toMillis());
        }
    }
}
