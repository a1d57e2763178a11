using System.Buffers;
using System.Security.Cryptography;

namespace Strongroom.Hsm.Sessions;

/// <summary>
/// The answer to the newest part of a session's operations. A client that has lost the answer repeats the request, and the part must not be
/// processed twice. The session's lock guards this object.
/// </summary>
/// <param name="bytes">The limit on the output that all sessions keep. Without room, the output is not kept.</param>
internal sealed class LastPart(Tally bytes) : IBufferWriter<byte>
{
    private ulong _request;
    private Outcome<bool> _answer = Refusals.PartForgotten;

    // The output can be plaintext. The array is pinned, so the garbage collector leaves no copy.
    private byte[] _output = [];
    private int _length;
    private bool _isWhole;
    private bool _isOld;

    // Set while a part is processed.
    private IBufferWriter<byte>? _target;
    private Memory<byte> _room;

    /// <summary>Whether the request was already processed, or has arrived after a newer one.</summary>
    public bool HasSeen(ulong request) => request <= _request;

    /// <summary>Gives the answer to a request that <see cref="HasSeen"/> knows.</summary>
    public Outcome<bool> Repeat(ulong request, IBufferWriter<byte> output)
    {
        if (request != _request || !_isWhole)
        {
            return Refusals.PartForgotten;
        }

        output.Write(_output.AsSpan(0, _length));
        return _answer;
    }

    /// <summary>Begins to record. The returned writer passes everything on to <paramref name="output"/>.</summary>
    public IBufferWriter<byte> Begin(ulong request, IBufferWriter<byte> output)
    {
        Clear();
        (_request, _answer, _target, _isWhole, _isOld) = (request, Refusals.PartForgotten, output, true, false);
        return this;
    }

    public Outcome<bool> End(Outcome<bool> answer)
    {
        (_target, _room) = (null, default);
        if (!answer.IsOk)
        {
            Clear();
        }

        return _answer = answer;
    }

    /// <summary>Forgets the output at the second call after its part.</summary>
    public void Age()
    {
        if (_isOld)
        {
            Forget();
        }

        _isOld = true;
    }

    public void Forget()
    {
        _isWhole &= _length == 0;
        Clear();
        bytes.Subtract(_output.Length);
        _output = [];
    }

    Memory<byte> IBufferWriter<byte>.GetMemory(int sizeHint) => _room = _target!.GetMemory(sizeHint);

    Span<byte> IBufferWriter<byte>.GetSpan(int sizeHint) => (_room = _target!.GetMemory(sizeHint)).Span;

    void IBufferWriter<byte>.Advance(int count)
    {
        _isWhole = _isWhole && MakeRoom(count);
        if (_isWhole)
        {
            _room.Span[..count].CopyTo(_output.AsSpan(_length));
            _length += count;
        }

        _target!.Advance(count);
    }

    private bool MakeRoom(int count)
    {
        int missing = _length + count - _output.Length;
        if (missing <= 0)
        {
            return true;
        }

        // Parts usually have the same length, apart from a block or a tag.
        int more = Math.Max(missing + 64, _length);
        if (!bytes.TryAdd(more))
        {
            return false;
        }

        byte[] larger = GC.AllocateUninitializedArray<byte>(_output.Length + more, pinned: true);
        _output.AsSpan(0, _length).CopyTo(larger);
        CryptographicOperations.ZeroMemory(_output.AsSpan(0, _length));
        _output = larger;
        return true;
    }

    private void Clear()
    {
        CryptographicOperations.ZeroMemory(_output.AsSpan(0, _length));
        _length = 0;
    }
}
