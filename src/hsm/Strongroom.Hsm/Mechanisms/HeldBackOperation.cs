using System.Buffers;
using Strongroom.Hsm.Keys;

namespace Strongroom.Hsm.Mechanisms;

// An operation in parts for a mode that needs its whole input before it can return anything. The input is buffered and processed at the
// end. It can have up to 1 MiB and a tag.
internal sealed class HeldBackOperation : Operation
{
    private const int MaxLength = 1 << 20;
    private const int MaxTagLength = 16;

    private readonly Use _use;
    private readonly Work _work;
    private readonly ClearedWriter _held = new();
    private KeyMaterial? _key;

    public HeldBackOperation(Use use, KeyMaterial key, Work work, DrawnIv drawn = default)
    {
        DrawnIv = drawn;
        _use = use;
        _work = work;
        _key = key.TryRetain() ? key : throw new ObjectDisposedException(nameof(KeyMaterial));
    }

    /// <summary>Processes the whole input.</summary>
    public delegate Outcome Work(KeyMaterial key, ReadOnlySpan<byte> data, ReadOnlySpan<byte> signature, IBufferWriter<byte> output);

    public override Outcome Update(ReadOnlySpan<byte> data, IBufferWriter<byte> output)
    {
        if (data.Length > (_use == Use.Decrypt ? MaxLength + MaxTagLength : MaxLength) - _held.Written.Length)
        {
            return _use == Use.Decrypt ? MechanismRefusals.TooMuchCiphertextInParts : MechanismRefusals.TooMuchInParts;
        }

        _held.Write(data);
        return Outcome.Ok;
    }

    public override Outcome Finish(ReadOnlySpan<byte> signature, IBufferWriter<byte> output) => _work(_key!, _held.Written, signature, output);

    public override void Dispose()
    {
        _held.Dispose();
        Interlocked.Exchange(ref _key, null)?.Release();
    }
}
