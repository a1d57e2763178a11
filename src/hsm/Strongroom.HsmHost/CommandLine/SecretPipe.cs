namespace Strongroom.HsmHost.CommandLine;

/// <summary>
/// Standard input, as a source of passphrases and shares. It is read byte by byte, because the next line may be for another program. One thread uses it.
/// </summary>
internal sealed class SecretPipe : Stream
{
    private const int MaxRecorded = 512 * 1024;

    private readonly Stream _input = Console.OpenStandardInput();

    // The recorded input. _next is the next byte to return. If the input ends at _wrapAroundAt, it begins again.
    private SecretBuffer? _recorded;
    private int _length;
    private int _next;
    private int _wrapAroundAt = -1;

    private SecretPipe() { }

    public static SecretPipe Shared { get; } = new();

    /// <summary>The offset of the next byte in the recorded input.</summary>
    public int ReplayPosition => _next;

    public override bool CanRead => true;
    public override bool CanSeek => false;
    public override bool CanWrite => false;
    public override long Length => throw new NotSupportedException();
    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    /// <summary>Records all further input in locked memory, and moves the read position to an offset in it.</summary>
    /// <param name="orFromStart">Whether to replay from the start instead if no input follows that offset.</param>
    public void RecordAndRewind(int from, bool orFromStart = false)
    {
        _recorded ??= SecretBuffer.Allocate(MaxRecorded);
        _next = from;
        _wrapAroundAt = orFromStart ? _next : -1;
    }

    public override int ReadByte()
    {
        if (_recorded is null)
        {
            return _input.ReadByte();
        }

        // Read and record new input only when all recorded bytes were replayed. -1: there is no new byte.
        var newByte = _next == _length ? _input.ReadByte() : -1;
        if (newByte >= 0)
        {
            if (_length == MaxRecorded)
            {
                throw new PassphraseException("standard input is too long for passphrases and shares");
            }

            _recorded.Span[_length++] = (byte)newByte;
        }

        var mustWrapAround = _next == _length && _next == _wrapAroundAt;
        _next = mustWrapAround ? 0 : _next;
        _wrapAroundAt = -1; // Only the first read after a rewind can wrap around to the start.
        return _next < _length ? _recorded.Span[_next++] : -1;
    }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Flush() { }

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        _recorded?.Dispose();
        _input.Dispose();
        base.Dispose(disposing);
    }
}
