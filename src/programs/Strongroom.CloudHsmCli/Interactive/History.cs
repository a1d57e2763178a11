namespace Strongroom.CloudHsmCli.Interactive;

/// <summary>The typed lines, newest last, kept until the program ends. Lines with a secret are left out.</summary>
internal sealed class History
{
    private const int Capacity = 1000;
    private static readonly string[] SecretOptions = ["--password", "--change-password", "--activation-code", "--passphrase"];
    private readonly List<string> _lines = [];

    public int Count => _lines.Count;

    public string this[int index] => _lines[index];

    public void Add(string line)
    {
        var hasSecret = SecretOptions.Any(option => line.Contains(option, StringComparison.Ordinal));
        if (string.IsNullOrWhiteSpace(line) || hasSecret || _lines.LastOrDefault() == line)
        {
            return;
        }

        if (_lines.Count == Capacity)
        {
            _lines.RemoveAt(0);
        }

        _lines.Add(line);
    }
}
