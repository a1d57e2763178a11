using System.Buffers;
using System.Formats.Cbor;
using System.Reflection;
using System.Text.Json.Nodes;

namespace Strongroom.Wire;

/// <summary>Builds each message from the schema, with one item in each list, and adds a field to the message or to one of its structs.</summary>
public sealed class AddedFieldsTests
{
    private const int NoArray = -1;

    private static readonly JsonNode Schema = Load("protocol.json");
    private static readonly JsonNode Released = Load("protocol.released.json");
    private static readonly ulong Newest = ProtocolLimits.Versions[^1];

    private delegate byte[] Copier(byte[] frame, ulong readVersion, ulong writtenVersion);

    [Theory]
    [InlineData("request")]
    [InlineData("reply")]
    public void Unknown_field_is_ignored_in_every_reply_and_refused_in_every_request(string kind)
    {
        foreach (var function in Schema["functions"]!.AsArray())
        {
            var copy = CopierOf(function!, kind);
            var plain = new Sample(Schema, function!, kind, NoArray);
            Assert.Equal(plain.Frame, copy(plain.Frame, Newest, Newest));
            for (var array = 0; array < plain.Arrays; array++)
            {
                var longer = new Sample(Schema, function!, kind, array).Frame;
                if (kind == "reply")
                {
                    Assert.Equal(plain.Frame, copy(longer, Newest, Newest));
                }
                else
                {
                    Assert.Throws<WireFormatException>(() => copy(longer, Newest, Newest));
                }
            }
        }
    }

    [Theory]
    [InlineData("request")]
    [InlineData("reply")]
    public void Released_version_gets_no_added_field_and_can_send_none(string kind)
    {
        var version = (ulong)Released["versions"]!.AsArray()[^1]!;
        foreach (var released in Released["functions"]!.AsArray())
        {
            var function = Schema["functions"]!.AsArray().Single(now => (int)now!["number"]! == (int)released!["number"]!)!;
            var copy = CopierOf(function, kind);
            var before = new Sample(Released, released!, kind, NoArray).Frame;
            var now = new Sample(Schema, function, kind, NoArray).Frame;

            Assert.Equal(before, copy(now, Newest, version));
            Assert.Equal(before, copy(before, version, version));
            Assert.Equal(before, copy(before, Newest, version));
            if (kind == "request" && now.Length > before.Length)
            {
                Assert.Throws<WireFormatException>(() => copy(now, version, version));
            }
        }
    }

    [Theory]
    [InlineData(4, "8501060000616e", null)]
    [InlineData(5, "8601060000616e02", RefusalCode.ApprovalPending)]
    public void Refusal_has_a_code_from_version_5_on(ulong version, string hex, RefusalCode? code)
    {
        var output = new ArrayBufferWriter<byte>();
        new FrameWriter { Version = version }.Refusal(output, 1, 6, 0, 0, "n", RefusalCode.ApprovalPending);

        Assert.Equal(hex, Convert.ToHexStringLower(output.WrittenSpan[Frames.PrefixSize..]));
        Assert.Equal(("n", code), ReadRefusal(hex));
    }

    [Theory]
    [InlineData("f6", true)]
    [InlineData("8201814100", true)]
    [InlineData("a0", false)] // map
    [InlineData("20", false)] // negative number
    [InlineData("9fff", false)] // indefinite length
    [InlineData("8201", false)] // cut short
    [InlineData("81818181818181818100", false)] // too deep
    public void Added_field_of_a_refusal_is_ignored_if_it_follows_the_protocol(string hex, bool isRead)
    {
        var failure = Record.Exception(() => ReadRefusal("8701060000616e02" + hex));
        Assert.Equal(isRead ? null : typeof(WireFormatException), failure?.GetType());
    }

    private static (string, RefusalCode?) ReadRefusal(string hex)
    {
        var reader = new FrameReader();
        reader.Reply(Convert.FromHexString(hex));
        return reader.Refusal();
    }

    private static JsonNode Load(string name) => JsonNode.Parse(File.ReadAllText(Path.Combine(AppContext.BaseDirectory, name)))!;

    private static Copier CopierOf(JsonNode function, string kind)
    {
        Type Find(string suffix) => typeof(FrameReader).Assembly.GetType($"Strongroom.Wire.{function["name"]}{suffix}")!;
        var name = kind == "reply" ? nameof(CopyReply) : nameof(CopyRequest);
        Type[] types = kind == "reply" ? [Find("Reply")] : [Find("Request"), Find("Reply")];
        return typeof(AddedFieldsTests).GetMethod(name, BindingFlags.NonPublic | BindingFlags.Static)!.MakeGenericMethod(types).CreateDelegate<Copier>();
    }

    private static byte[] CopyRequest<TRequest, TReply>(byte[] frame, ulong readVersion, ulong writtenVersion)
        where TRequest : IWireRequest<TRequest, TReply>
        where TReply : IWireFields<TReply>
    {
        var reader = new FrameReader { Version = readVersion };
        var output = new ArrayBufferWriter<byte>();
        new FrameWriter { Version = writtenVersion }.Request<TRequest, TReply>(output, reader.Request(frame).Id, 0, 0, reader.Fields<TRequest>());
        return output.WrittenSpan[Frames.PrefixSize..].ToArray();
    }

    private static byte[] CopyReply<TReply>(byte[] frame, ulong readVersion, ulong writtenVersion)
        where TReply : IWireFields<TReply>
    {
        var reader = new FrameReader { Version = readVersion };
        var output = new ArrayBufferWriter<byte>();
        new FrameWriter { Version = writtenVersion }.Reply(output, reader.Reply(frame).Id, 0, 0, reader.Fields<TReply>());
        return output.WrittenSpan[Frames.PrefixSize..].ToArray();
    }

    private sealed class Sample
    {
        private readonly CborWriter _cbor = new();
        private readonly JsonNode _schema;
        private readonly int _longerArray;

        /// <param name="longerArray">The array of fields that gets an unknown one. 0 is the frame itself.</param>
        public Sample(JsonNode schema, JsonNode function, string kind, int longerArray)
        {
            _schema = schema;
            _longerArray = longerArray;
            WriteFields(head: [1, kind == "reply" ? 0 : (ulong)function["number"]!, 0, 0], function[kind]!.AsArray(), owners: []);
            Frame = _cbor.Encode();
        }

        public byte[] Frame { get; }

        public int Arrays { get; private set; }

        private void WriteFields(ulong[] head, JsonArray fields, string[] owners)
        {
            var isLonger = Arrays++ == _longerArray;
            _cbor.WriteStartArray(head.Length + fields.Count + (isLonger ? 1 : 0));
            Array.ForEach(head, _cbor.WriteUInt64);
            foreach (var field in fields)
            {
                var type = (string)field!["type"]!;
                if (owners.Count(owner => owner == type) == 2)
                {
                    _cbor.WriteNull(); // A struct can be nested in itself only once.
                }
                else if (field["list"] is null)
                {
                    WriteItem(type, owners);
                }
                else
                {
                    _cbor.WriteStartArray(1);
                    WriteItem(type, owners);
                    _cbor.WriteEndArray();
                }
            }

            if (isLonger)
            {
                _cbor.WriteEncodedValue([0x82, 0x01, 0x40]); // [1, h'']
            }

            _cbor.WriteEndArray();
        }

        private void WriteItem(string type, string[] owners)
        {
            Action write = type switch
            {
                "uint" => () => _cbor.WriteUInt64(7),
                "bool" => () => _cbor.WriteBoolean(true),
                "bytes" => () => _cbor.WriteByteString([1]),
                "text" => () => _cbor.WriteTextString("a"),
                _ => () => WriteFields(head: [], _schema["structs"]![type]!["fields"]!.AsArray(), [.. owners, type]),
            };
            write();
        }
    }
}
