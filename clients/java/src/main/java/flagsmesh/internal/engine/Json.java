package flagsmesh.internal.engine;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Reads optional properties. Values of JSON are null, Boolean, Double, String, and unmodifiable lists and maps. */
public final class Json {
    public static final Gson GSON =
            new GsonBuilder().disableHtmlEscaping().serializeNulls().create();

    private Json() {}

    public static String text(JsonObject object, String name, String fallback) {
        return has(object, name) ? object.get(name).getAsString() : fallback;
    }

    public static boolean isTrue(JsonObject object, String name) {
        return has(object, name) && object.get(name).getAsBoolean();
    }

    public static double number(JsonObject object, String name, double fallback) {
        return has(object, name) ? object.get(name).getAsDouble() : fallback;
    }

    public static JsonObject object(JsonObject object, String name) {
        return has(object, name) ? object.getAsJsonObject(name) : new JsonObject();
    }

    public static List<JsonObject> objects(JsonObject object, String name) {
        return list(object.get(name), JsonElement::getAsJsonObject);
    }

    public static List<String> texts(JsonObject object, String name) {
        return list(object.get(name), JsonElement::getAsString);
    }

    public static Object value(JsonElement element) {
        if (element == null || element.isJsonNull()) return null;
        if (element.isJsonArray()) return list(element, Json::value);
        if (element.isJsonObject()) return map(element.getAsJsonObject());
        var primitive = element.getAsJsonPrimitive();
        if (primitive.isBoolean()) return primitive.getAsBoolean();
        return primitive.isNumber() ? primitive.getAsDouble() : primitive.getAsString();
    }

    public static Map<String, Object> map(JsonObject object) {
        var map = new LinkedHashMap<String, Object>();
        for (var entry : object.entrySet()) map.put(entry.getKey(), value(entry.getValue()));
        return Collections.unmodifiableMap(map);
    }

    private static boolean has(JsonObject object, String name) {
        return object.has(name) && !object.get(name).isJsonNull();
    }

    private static <T> List<T> list(JsonElement array, Function<JsonElement, T> read) {
        var items = new ArrayList<T>();
        if (array != null) array.getAsJsonArray().forEach(item -> items.add(read.apply(item)));
        return Collections.unmodifiableList(items);
    }
}
