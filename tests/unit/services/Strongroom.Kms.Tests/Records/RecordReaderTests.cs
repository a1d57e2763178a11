using System.Reflection;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Strongroom.Kms.Records;

namespace Strongroom.Kms.Tests.Records;

public sealed class RecordReaderTests
{
    private int _values;
    private int _flagsUsed;

    [Theory]
    [InlineData("keys/", typeof(KeyRecord))]
    [InlineData("aliases/", typeof(AliasRecord))]
    [InlineData("grants/", typeof(GrantRecord))]
    public void Every_field_that_the_serializer_writes_is_read(string path, Type type)
    {
        for (var round = 0; round < 8; round++)
        {
            var written = Write(Fill(type, round));
            Assert.Equal(written, Write(Read(path, written)));
            var compact = JsonSerializer.Serialize(Read(path, written), type, RecordJson.Compact);
            Assert.True(compact.Length < written.Length);
            Assert.Equal(written, Write(Read(path, compact)));
        }
    }

    [Fact]
    public void Unknown_fields_and_nulls_are_skipped()
    {
        var json = JsonNode.Parse(Write(Fill(typeof(KeyRecord), 1)))!.AsObject();
        json.Remove("deletion");
        var expected = json.ToJsonString();
        json.Insert(0, "later", JsonNode.Parse("""{"id":"other","list":[1,{"policy":[]}]}"""));
        json.Insert(0, "deletion", null);
        json.Add("id" + new string('x', 100), "other");
        json["materials"]![0]!["later"] = new JsonArray(1, 2);
        Assert.Equal(expected, JsonNode.Parse(Write(Read("keys/", json.ToJsonString())))!.ToJsonString());
    }

    [Theory]
    [InlineData("format", "2", "has a format that this version does not know")]
    [InlineData("format", "null", "has a format that this version does not know")]
    [InlineData("policy", "null", "The field policy is missing")]
    [InlineData("created", "null", "The field created is missing")]
    [InlineData("is_disabled", "7", "can't be read")]
    [InlineData("materials", "[{}]", "The field id is missing")]
    public void Wrong_field_is_refused(string name, string value, string cause)
    {
        var json = JsonNode.Parse(Write(Fill(typeof(KeyRecord), 1)))!;
        json[name] = JsonNode.Parse(value);
        var refusal = Assert.Throws<FormatException>(() => Read("keys/", json.ToJsonString()));
        Assert.Contains(cause, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Truncated_record_is_refused()
    {
        var json = Write(Fill(typeof(KeyRecord), 1));
        for (var length = 0; length < json.Length; length += 13)
        {
            Assert.Throws<FormatException>(() => Read("keys/", json[..length]));
        }
    }

    private static object Read(string path, string json) => RecordJson.Read(path, Encoding.UTF8.GetBytes(json));

    private static string Write(object record) => JsonSerializer.Serialize(record, record.GetType(), RecordJson.Default);

    // Gives each field a value of its own, so that two fields can't be confused. The flags give the booleans.
    private object Fill(Type type, int flags)
    {
        var number = ++_values;
        switch ((Nullable.GetUnderlyingType(type) ?? type).Name)
        {
            case nameof(String):
                return $"\"é\\ {number}";
            case nameof(Int32):
                return number;
            case nameof(Boolean):
                return (flags >> (_flagsUsed++ % 3) & 1) == 1;
            case nameof(DateTimeOffset):
                return DateTimeOffset.UnixEpoch.AddDays(number);
            case "Byte[]":
                return new byte[] { 251, 255, (byte)number };
            case "Dictionary`2":
                return new Dictionary<string, string> { ["é"] = $"{number}", ["other"] = "id" };
        }

        if (type.GetElementType() is { } element)
        {
            var array = Array.CreateInstance(element, 2);
            array.SetValue(Fill(element, flags), 0);
            array.SetValue(Fill(element, flags), 1);
            return array;
        }

        var record = System.Runtime.CompilerServices.RuntimeHelpers.GetUninitializedObject(type);
        foreach (var field in type.GetProperties(BindingFlags.Public | BindingFlags.Instance).Where(one => one.CanWrite))
        {
            field.SetValue(record, field.Name == "Format" ? RecordJson.Format : Fill(field.PropertyType, flags));
        }

        return record;
    }
}
