namespace Strongroom.Files;

/// <summary>
/// The file that makes a shell complete the commands and options of one of our programs. The file asks the program itself, so it knows every command.
/// </summary>
/// <param name="Shell">bash, zsh or fish</param>
/// <param name="Example">the command that installs the file</param>
public sealed record ShellCompletion(string Shell, string Example, string Script)
{
    /// <summary>Returns the files of a program such as cloudhsm-cli, for all shells.</summary>
    public static IReadOnlyList<ShellCompletion> Of(string program)
    {
        ArgumentNullException.ThrowIfNull(program);
        var function = "_" + program.Replace('-', '_');
        return
        [
            new(
                "bash",
                $"source <({program} completion bash)",
                $$"""
                {{function}}() {
                    local word=${COMP_WORDS[COMP_CWORD]} IFS=$'\n'
                    COMPREPLY=($(compgen -W "$("${COMP_WORDS[0]}" "[suggest:$COMP_POINT]" "$COMP_LINE" 2>/dev/null)" -- "$word"))
                    [ ${#COMPREPLY[@]} -gt 0 ] || compopt -o default
                }
                complete -F {{function}} {{program}}
                """
            ),
            new(
                "zsh",
                $"{program} completion zsh > \"${{fpath[1]}}/_{program}\"",
                $$"""
                #compdef {{program}}
                {{function}}() {
                    local -a found
                    found=(${(f)"$("${words[1]}" "[suggest:${#BUFFER}]" "$BUFFER" 2>/dev/null)"})
                    if (( ${#found} )); then compadd -a found; else _files; fi
                }
                if [[ ${funcstack[1]} == _{{program}} ]]; then {{function}} "$@"; else compdef {{function}} {{program}}; fi
                """
            ),
            new(
                "fish",
                $"{program} completion fish > ~/.config/fish/completions/{program}.fish",
                $$"""
                function _{{function}}
                    set -l line (commandline -cp)
                    {{program}} "[suggest:"(string length -- $line)"]" $line 2>/dev/null
                end
                complete -c {{program}} -a '(_{{function}})'
                """
            ),
        ];
    }
}
