using System.Buffers;

namespace Strongroom.Wire.Fuzzing;

/// <summary>
/// Reads bytes as every type of message and checks the result. An input is [function, kind, …]. Kind 0 is the frame of a request, and kind
/// 1 that of a reply. Higher kinds are a stream of frames that arrives in pieces of that many bytes.
/// </summary>
public static class Readers
{
    // Limits for the memory that reading may allocate. An element of a list takes far more memory than its bytes, and an exception with its
    // stack takes some KiB.
    private const long AllocatedPerByte = 256;
    private const long AllocatedAnyway = 16384;

    private static readonly Dictionary<int, Action<ReadOnlyMemory<byte>>> Known = Find();

    // As in the HSM, each thread keeps its writer.
    private static readonly ThreadLocal<FrameWriter> Writer = new(() => new FrameWriter());

    /// <summary>Checks an input.</summary>
    /// <returns>Null if the input was read or refused correctly. Otherwise a description of the mistake.</returns>
    public static string? Judge(byte[] input)
    {
        ArgumentNullException.ThrowIfNull(input);
        if (input.Length < 2)
        {
            return null;
        }

        // If the limit is exceeded, measure again, because the runtime itself allocates memory on the first call.
        var bound = (AllocatedPerByte * input.Length) + AllocatedAnyway;
        var complaint = Read(input, out var allocated);
        if (complaint is null && allocated > bound)
        {
            complaint = Read(input, out allocated);
        }

        return complaint ?? (allocated <= bound ? null : $"{allocated} bytes were allocated for {input.Length}, at most {bound}");
    }

    /// <summary>Reads a request. An accepted request has exactly one encoding in each version, so writing it again must give the same bytes.</summary>
    public static void Request<TRequest, TReply>(ReadOnlyMemory<byte> frame)
        where TRequest : IWireRequest<TRequest, TReply>
        where TReply : IWireFields<TReply>
    {
        var reader = new FrameReader { Version = ProtocolLimits.Versions[^1] };
        var head = reader.Request(frame);
        var request = reader.Fields<TRequest>();
        if (head.Function == TRequest.Function)
        {
            var output = new ArrayBufferWriter<byte>(frame.Length + Frames.PrefixSize);
            foreach (var version in ProtocolLimits.Versions)
            {
                if (output.WrittenCount < frame.Length + Frames.PrefixSize)
                {
                    output.Clear();
                    Writer.Value!.Version = version;
                    Writer.Value.Request<TRequest, TReply>(output, head.Id, head.Epoch, head.Sequence, request);
                }
            }

            Same(frame, output);
        }
    }

    /// <summary>Reads a reply, or the cause of a refusal.</summary>
    public static void Reply<TReply>(ReadOnlyMemory<byte> frame)
        where TReply : IWireFields<TReply>
    {
        var reader = new FrameReader();
        var head = reader.Reply(frame);
        var output = new ArrayBufferWriter<byte>(frame.Length + Frames.PrefixSize);
        Writer.Value!.Version = ProtocolLimits.Versions[0];
        if (head.Rv != 0)
        {
            Writer.Value!.Refusal(output, head.Id, head.Rv, head.Epoch, head.Sequence, reader.Cause());
        }
        else
        {
            Writer.Value!.Reply(output, head.Id, head.Epoch, head.Sequence, reader.Fields<TReply>());
        }

        // The frame is longer only if it has added fields.
        if (output.WrittenCount >= frame.Length + Frames.PrefixSize)
        {
            Same(frame, output);
        }
    }

    /// <summary>Returns the function number of a request.</summary>
    public static int Number<TRequest, TReply>()
        where TRequest : IWireRequest<TRequest, TReply>
        where TReply : IWireFields<TReply> => (int)TRequest.Function;

    private static string? Read(byte[] input, out long allocated)
    {
        var before = GC.GetAllocatedBytesForCurrentThread();
        try
        {
            var rest = input.AsMemory(2);
            if (input[1] > 1)
            {
                Stream(rest, input[1] - 1);
            }
            else if (Known.TryGetValue(Key(input[0], input[1] == 1), out var read))
            {
                read(rest);
            }

            return null;
        }
        catch (WireFormatException)
        {
            return null;
        }
        catch (Exception e)
        {
            return e.ToString();
        }
        finally
        {
            allocated = GC.GetAllocatedBytesForCurrentThread() - before;
        }
    }

    private static void Same(ReadOnlyMemory<byte> frame, ArrayBufferWriter<byte> output)
    {
        if (!frame.Span.SequenceEqual(output.WrittenSpan[Frames.PrefixSize..]))
        {
            throw new InvalidDataException($"read {Convert.ToHexString(frame.Span)}, which is written {Convert.ToHexString(output.WrittenSpan)}");
        }
    }

    private static void Stream(ReadOnlyMemory<byte> bytes, int piece)
    {
        var received = Pieces.Of(bytes, piece);
        var reader = new FrameReader();
        _ = Frames.Announced(received);
        while (Frames.TryTake(ref received, out var frame))
        {
            reader.Request(frame.IsSingleSegment ? frame.First : frame.ToArray());
        }
    }

    private static int Key(int function, bool isReply) => (function << 1) | (isReply ? 1 : 0);

    private static Dictionary<int, Action<ReadOnlyMemory<byte>>> Find()
    {
        var known = new Dictionary<int, Action<ReadOnlyMemory<byte>>>();
        foreach (var type in typeof(FrameReader).Assembly.GetTypes())
        {
            if (type.GetInterfaces().FirstOrDefault(i => i.IsGenericType && i.GetGenericTypeDefinition() == typeof(IWireRequest<,>)) is not { } shape)
            {
                continue;
            }

            var reply = shape.GetGenericArguments()[1];
            var number = (int)typeof(Readers).GetMethod(nameof(Number))!.MakeGenericMethod(type, reply).Invoke(null, null)!;
            known[Key(number, false)] = typeof(Readers)
                .GetMethod(nameof(Request))!
                .MakeGenericMethod(type, reply)
                .CreateDelegate<Action<ReadOnlyMemory<byte>>>();
            known[Key(number, true)] = typeof(Readers).GetMethod(nameof(Reply))!.MakeGenericMethod(reply).CreateDelegate<Action<ReadOnlyMemory<byte>>>();
        }

        return known;
    }

    private sealed class Pieces : ReadOnlySequenceSegment<byte>
    {
        private Pieces(ReadOnlyMemory<byte> memory, Pieces? before)
        {
            Memory = memory;
            if (before is not null)
            {
                RunningIndex = before.RunningIndex + before.Memory.Length;
                before.Next = this;
            }
        }

        public static ReadOnlySequence<byte> Of(ReadOnlyMemory<byte> bytes, int piece)
        {
            var first = new Pieces(bytes[..Math.Min(piece, bytes.Length)], null);
            var last = first;
            for (var at = piece; at < bytes.Length; at += piece)
            {
                last = new Pieces(bytes[at..Math.Min(at + piece, bytes.Length)], last);
            }

            return new ReadOnlySequence<byte>(first, 0, last, last.Memory.Length);
        }
    }
}
