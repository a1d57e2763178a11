package strongroom.jce.tests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static strongroom.jce.tests.Checks.check;

import com.amazonaws.cloudhsm.jce.provider.CloudHsmCluster;
import com.amazonaws.cloudhsm.jce.provider.CloudHsmServer;
import com.amazonaws.cloudhsm.jce.provider.OptionalParameters;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.Paths;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;

/** A running deployment, and programs that get its environment. */
final class Deployment {
    private final Path folder;

    Deployment(String variable) {
        folder = Paths.get(System.getenv(variable));
    }

    /** Runs a script with DIR/env. Its arguments are $1, $2 …. Returns its output. */
    String shell(String script, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(Arrays.asList("bash", "-ec", "DIR=$0; . \"$DIR/env\"; " + script, folder.toString()));
        command.addAll(Arrays.asList(arguments));
        Path output = Files.createTempFile(Paths.get(""), "output", "");
        int code = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile()).start().waitFor();
        String text = new String(Files.readAllBytes(output), UTF_8).trim();
        check(code == 0, "success of " + script + " " + Arrays.toString(arguments) + ", but got: " + text);
        return text;
    }

    void asAdmin(String command) throws Exception {
        shell("CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:$(cat \"$DIR/customer/admin.password\") cloudhsm-cli " + command);
    }

    /** Returns the name of a new crypto user. */
    String createUser(String password) throws Exception {
        String user = "java" + UUID.randomUUID().toString().substring(0, 8);
        asAdmin("user create --role crypto-user --username " + user + " --password " + password);
        return user;
    }

    String address() throws Exception {
        return setting("address");
    }

    /** Returns the metric's line. */
    String metric(String name) throws Exception {
        return shell("exec 3<>/dev/tcp/$1/9223; printf 'GET /metrics HTTP/1.0\\n\\n' >&3; grep ^$2 <&3", address(), name);
    }

    /** The number of requests that the HSM has read from all clients. */
    long requests() throws Exception {
        return Long.parseLong(metric("strongroom_requests_total").split(" ")[1]);
    }

    String caFile() throws Exception {
        return setting("ca_file");
    }

    /** The configuration in code, as in CloudHSM's samples. */
    CloudHsmCluster.CloudHsmClusterBuilder cluster(String name) throws Exception {
        return CloudHsmCluster.builder()
                .withClusterUniqueIdentifier(name)
                .withHsmCAFilePath(caFile())
                .withOptions(OptionalParameters.VALIDATE_KEY_AT_INIT, false)
                .withServer(CloudHsmServer.builder().withHostIP(address()).build());
    }

    private String setting(String name) throws Exception {
        return shell("grep -om1 '\"" + name + "\": *\"[^\"]*' \"$STRONGROOM_PKCS11_CONFIG\" | cut -d'\"' -f4");
    }
}
