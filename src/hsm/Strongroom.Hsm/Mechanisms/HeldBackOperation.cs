using System.Buffers;
using Strongroom.Hsm.Keys;

namespace Strongroom.Hsm.Mechanisms;

// An operation in parts for a mode that needs its whole input before it can return anything. The input is buffered and processed at the
// end. It can have up to 1 MiB and a tag.
internal sealed class HeldBackOperation(Use use, KeyMaterial key, HeldBackOperation.Work work, DrawnIv drawn = default) : Operation(drawn)
{
    private const int MaxLength = 1 << 20;
    private const int MaxTagLength = 16;

    private readonly ClearedWriter _held = new();
    private KeyMaterial? _key = key.TryRetain() ? key : throw new ObjectDisposedException(nameof(KeyMaterial));

    /// <summary>Processes the whole input.</summary>
    public delegate Outcome Work(KeyMaterial key, ReadOnlySpan<byte> data, ReadOnlySpan<byte> signature, IBufferWriter<byte> output);

    public override Outcome Update(ReadOnlySpan<byte> data, IBufferWriter<byte> output)
    {
        int limit = use == Use.Decrypt ? MaxLength + MaxTagLength : MaxLength;
        if (data.Length > limit - _held.Written.Length)
        {
            return use == Use.Decrypt ? MechanismRefusals.TooMuchCiphertextInParts : MechanismRefusals.TooMuchInParts;
        }

        _held.Write(data);
        return Outcome.Ok;
    }

    public override Outcome Finish(ReadOnlySpan<byte> signature, IBufferWriter<byte> output) => work(_key!, _held.Written, signature, output);

    public override void Dispose()
    {
        _held.Dispose();
        Interlocked.Exchange(ref _key, null)?.Release();
    }
}
