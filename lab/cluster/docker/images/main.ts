/** The former path of the script that builds the images. Users' own scripts may name it. */
import '../../../hosts/docker/images/main.ts';
