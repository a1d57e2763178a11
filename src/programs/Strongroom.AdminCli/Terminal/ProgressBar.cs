namespace Strongroom.AdminCli.Terminal;

/// <summary>Shows how many items are finished, if standard error is a terminal. So the bar also appears while the results go to a file.</summary>
internal sealed class ProgressBar
{
    private const int Width = 30;
    private const string EraseRest = "\e[K";
    private bool _isShown;

    public void Show(string activity, int count, int total)
    {
        if (count >= total)
        {
            Erase();
        }
        else if (!Console.IsErrorRedirected && Environment.GetEnvironmentVariable("TERM") != "dumb")
        {
            var filled = new string('#', (int)((long)Width * count / total));
            Console.Error.Write($"\r{activity} [{filled.PadRight(Width, '-')}] {count}/{total}{EraseRest}");
            _isShown = true;
        }
    }

    public void Erase()
    {
        if (_isShown)
        {
            Console.Error.Write($"\r{EraseRest}");
            _isShown = false;
        }
    }
}
