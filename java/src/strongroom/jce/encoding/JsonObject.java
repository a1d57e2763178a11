package strongroom.jce.encoding;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.StringJoiner;

/** Writes one object of JSON. Members whose value is null are left out. */
public final class JsonObject {
    private final Map<String, String> members = new LinkedHashMap<>();

    /** The value is a string, a number, a boolean, a JsonObject, or a list of JsonObjects. */
    public JsonObject put(String name, Object value) {
        if (value != null) {
            members.put(name, value instanceof String ? quote((String) value) : value.toString());
        }
        return this;
    }

    @Override
    public String toString() {
        StringJoiner text = new StringJoiner(",", "{", "}");
        members.forEach((name, value) -> text.add(quote(name) + ":" + value));
        return text.toString();
    }

    private static String quote(String text) {
        StringBuilder quoted = new StringBuilder("\"");
        for (char letter : text.toCharArray()) {
            quoted.append(letter < ' ' ? String.format("\\u%04x", (int) letter) : letter == '"' || letter == '\\' ? "\\" + letter : String.valueOf(letter));
        }
        return quoted.append('"').toString();
    }
}
