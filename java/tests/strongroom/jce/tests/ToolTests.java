package strongroom.jce.tests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static strongroom.jce.tests.Checks.check;
import static strongroom.jce.tests.Checks.same;

import com.amazonaws.cloudhsm.jce.provider.CloudHsmProvider;
import com.amazonaws.cloudhsm.jce.provider.attributes.KeyAttribute;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.Paths;
import java.security.Security;
import java.util.Arrays;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;

/** keytool and jarsigner, configured as in docs/use/java.md, and logged in by the environment. */
final class ToolTests {
    private static final String STORE = " -storetype CLOUDHSM -keystore tools.store -storepass changeit ";

    private ToolTests() {}

    public static void Keytool_certifies_keys_with_which_jarsigner_signs() throws Exception {
        Files.write(Paths.get("java.security"), ("security.provider." + Security.getProviders().length + "=" + CloudHsmProvider.class.getName()).getBytes(UTF_8));
        Hsm.FIRST.shell("openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout ca.key -subj /CN=CA -days 3 -out ca.pem");
        tool("keytool -genkeypair -alias Signer -keyalg RSA -keysize 2048 -dname CN=Signer");
        tool("keytool -certreq -alias Signer -file signer.csr");
        Hsm.FIRST.shell("openssl x509 -req -in signer.csr -CA ca.pem -CAkey ca.key -days 3 -out signer.pem; cat ca.pem >>signer.pem");
        tool("keytool -importcert -noprompt -alias Signer -file signer.pem");
        // With the provider's name, the HSM generates the key.
        String curve = System.getProperty("java.version").startsWith("1.8") ? "-keysize 256" : "-groupname secp256r1";
        tool("keytool -genkeypair -alias Curve -keyalg EC " + curve + " -dname CN=Curve -providername CloudHSM");
        tool("keytool -genseckey -alias Secret -keyalg AES -keysize 256");
        String list = tool("keytool -list -v");
        check(list.contains("Issuer: CN=CA") && list.contains("Owner: CN=Curve") && list.contains("SecretKeyEntry"), "three entries in " + list);
        same(1, Hsm.store().getKeys(Hsm.attributes(KeyAttribute.LABEL, "Curve", KeyAttribute.LOCAL, true, KeyAttribute.TOKEN, true)).size());

        try (JarOutputStream jar = new JarOutputStream(Files.newOutputStream(Paths.get("hello.jar")))) {
            jar.putNextEntry(new JarEntry("hello.txt"));
        }
        tool("jarsigner -sigalg sha512withrsa -signedjar once.jar", "hello.jar Signer");
        HttpServer authority = timestampAuthority();
        try {
            tool("jarsigner -tsa http://127.0.0.1:" + authority.getAddress().getPort() + "/ -signedjar twice.jar", "once.jar Curve");
        } finally {
            authority.stop(0);
        }
        String verified = Hsm.FIRST.shell("\"$1/bin/jarsigner\" -verify -verbose twice.jar", System.getProperty("tested.jdk"));
        for (String expected : new String[] {"jar verified", "Signed by \"CN=Signer\"", "Signed by \"CN=Curve\"", "Timestamped by \"CN=TSA\""}) {
            check(verified.contains(expected), expected + " in " + verified);
        }
    }

    public static void HsmCredentials_properties_logs_in_unless_the_environment_does() throws Exception {
        String generate = "STRONGROOM_PKCS11_CONFIG=$1 \"$2/bin/keytool\" -J-XX:TieredStopAtLevel=1 -providerpath \"$3:login\" -providerclass "
                + CloudHsmProvider.class.getName() + " -storetype CLOUDHSM -keystore login.store -storepass changeit -genseckey -keyalg AES -keysize 256 -alias $4 </dev/null";
        String jdk = System.getProperty("tested.jdk");
        String jar = System.getProperty("tested.jar");
        Path file = Files.createDirectory(Paths.get("login")).resolve("HsmCredentials.properties");
        Files.write(file, Arrays.asList("HSM_PARTITION = PARTITION_1", "HSM_USER = " + Hsm.user, "HSM_PASSWORD = " + Hsm.PASSWORD));
        Hsm.FIRST.shell(generate, Hsm.CONFIGURATION, jdk, jar, "by-file");
        check(Hsm.store().getKey("by-file", null) != null, "a key of the user that the file names");

        Files.write(file, Arrays.asList("HSM_USER = nobody", "HSM_PASSWORD = wrong-password"));
        Hsm.FIRST.shell("HSM_USER=$5 HSM_PASSWORD=$6 " + generate, Hsm.CONFIGURATION, jdk, jar, "by-environment", Hsm.user, Hsm.PASSWORD);
    }

    private static String tool(String command) throws Exception {
        return tool(command, "");
    }

    private static String tool(String command, String operands) throws Exception {
        // Java 8 has jarsigner's classes in tools.jar.
        return Hsm.FIRST.shell(
                "HSM_USER=$1 HSM_PASSWORD=$2 STRONGROOM_PKCS11_CONFIG=$3 \"$4\"/bin/" + command + STORE
                        + "-J-classpath \"-J$5:$4/lib/tools.jar\" -J-Djava.security.properties=java.security -J-XX:TieredStopAtLevel=1 " + operands + " </dev/null",
                Hsm.user, Hsm.PASSWORD, Hsm.CONFIGURATION, System.getProperty("tested.jdk"), System.getProperty("tested.jar"));
    }

    /** RFC 3161 over HTTP, answered by openssl. */
    private static HttpServer timestampAuthority() throws Exception {
        Hsm.FIRST.shell("openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout tsa.key -subj /CN=TSA -days 3 -out tsa.pem"
                + " -addext extendedKeyUsage=critical,timeStamping");
        String settings = "[tsa]\ndefault_tsa=own\n[own]\nserial=tsa.serial\ndefault_policy=1.2.3\nsigner_digest=sha256\ndigests=sha256,sha384\ness_cert_id_alg=sha256\n";
        Files.write(Paths.get("tsa.cnf"), settings.getBytes(UTF_8));
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/", exchange -> {
            Files.copy(exchange.getRequestBody(), Paths.get("tsa.query"));
            try {
                Hsm.FIRST.shell("openssl ts -reply -config tsa.cnf -queryfile tsa.query -signer tsa.pem -inkey tsa.key -out tsa.reply");
            } catch (Exception e) {
                throw new IOException(e);
            }
            exchange.getResponseHeaders().set("Content-Type", "application/timestamp-reply");
            exchange.sendResponseHeaders(200, Files.size(Paths.get("tsa.reply")));
            Files.copy(Paths.get("tsa.reply"), exchange.getResponseBody());
            exchange.close();
        });
        server.start();
        return server;
    }
}
